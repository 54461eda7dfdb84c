# While no controller manager runs, two of three pods fail, and the set is scaled down to one. Each failed pod then waits for
# the other.
title: An ordered StatefulSet keeps two failed pods that it does not want
suite: control-plane

system:
  masters: 1
  nodes: 1
  objects:
    - apiVersion: apps/v1
      kind: StatefulSet
      metadata: { name: db, namespace: default }
      spec:
        replicas: 3
        serviceName: db
        selector: { matchLabels: { app: db } }
        template:
          metadata: { labels: { app: db } }
          spec: { terminationGracePeriodSeconds: 1, containers: [{ name: main, image: "app:v1" }] }

workload:
  - { kind: patch, atMs: 16000, resource: pods, name: db-1, patch: { spec: { activeDeadlineSeconds: 1 } } }
  - { kind: patch, atMs: 16000, resource: pods, name: db-2, patch: { spec: { activeDeadlineSeconds: 1 } } }
  - { kind: scale, atMs: 17000, resource: statefulsets, name: db, replicas: 1 }

faults:
  - { kind: kill, atMs: 15000, target: controller-manager-1, downMs: 5000 }

phases: { chaosMs: 25000, settleMs: 60000 }

expect:
  verdict: violated
  property: workloads/statefulsets-converge
  finding: ended-pods-block-scaling-down
