# The controller manager sees StatefulSets four seconds late, and meanwhile a pod of the set changes twenty times. The API server
# restarts, so that the controller lists an update of the set. It restarts again as the controller creates the new revision.
title: A StatefulSet ignores an update for minutes after a short lag of one informer
suite: control-plane

system:
  masters: 1
  nodes: 1
  objects:
    - apiVersion: apps/v1
      kind: StatefulSet
      metadata: { name: db, namespace: default }
      spec:
        replicas: 2
        serviceName: db
        selector: { matchLabels: { app: db } }
        template:
          metadata: { labels: { app: db } }
          spec: { terminationGracePeriodSeconds: 1, containers: [{ name: main, image: "app:v1" }] }

workload:
  - { kind: delete, atMs: 12000, resource: pods, name: db-1, wait: false }
  - { kind: rewrite, atMs: 12500, resource: pods, name: db-0, count: 20, everyMs: 50 }
  - { kind: setImage, atMs: 15000, resource: statefulsets, name: db, image: "app:v2" }

faults:
  - { kind: clog, atMs: 11900, durationMs: 4000, from: api-1, to: controller-manager-1, messages: [apiWatchEvents statefulsets] }
  - { kind: kill, atMs: 15500, target: api-1, downMs: 100 }
  - kind: kill
    atMs: 15000
    on: { process: controller-manager-1, effect: send, detail: apiCall create controllerrevisions }
    target: api-1
    downMs: 100

phases: { chaosMs: 40000, settleMs: 90000 }

expect:
  verdict: violated
  property: workloads/statefulsets-converge
  finding: workloads-back-off-behind-their-cache
