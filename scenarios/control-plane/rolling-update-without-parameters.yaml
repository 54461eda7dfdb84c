# The update is replacing db-2 when db-0 is deleted. The status still counts db-1 among its
# current replicas, so db-0 comes back with the old image.
title: A pod is deleted during the update of a StatefulSet whose strategy has only a type
suite: control-plane

system:
  masters: 1
  nodes: 1
  objects:
    - apiVersion: apps/v1
      kind: StatefulSet
      metadata: { name: db }
      spec:
        replicas: 3
        serviceName: db
        updateStrategy: { type: RollingUpdate }
        selector: { matchLabels: { app: db } }
        template:
          metadata: { labels: { app: db } }
          spec: { terminationGracePeriodSeconds: 1, containers: [{ name: main, image: "app:v1" }] }

workload:
  - { kind: setImage, atMs: 15000, resource: statefulsets, name: db, image: "app:v2" }
  - { kind: delete, atMs: 15100, resource: pods, name: db-0, wait: false }

phases: { chaosMs: 20000 }

expect:
  verdict: violated
  finding: statefulset-recreates-an-outdated-pod
  property: workloads/apps/pods-match-their-template

# Source: kubernetes pkg/controller/statefulset/stateful_set_utils.go, newVersionedStatefulSetPod
