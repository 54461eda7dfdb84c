title: The only pod of a StatefulSet with the strategy OnDelete is deleted after a change of the template
suite: control-plane

system:
  masters: 1
  nodes: 1
  objects:
    - apiVersion: apps/v1
      kind: StatefulSet
      metadata: { name: db }
      spec:
        replicas: 1
        updateStrategy: { type: OnDelete }
        selector: { matchLabels: { app: db } }
        template:
          metadata: { labels: { app: db } }
          spec: { terminationGracePeriodSeconds: 1, containers: [{ name: main, image: "app:v1" }] }

workload:
  - { kind: setImage, atMs: 10000, resource: statefulsets, name: db, image: "app:v2" }
  - { kind: delete, atMs: 12000, resource: pods, name: db-0 }

phases: { chaosMs: 20000 }

expect:
  verdict: violated
  property: workloads/updates-end-available
  finding: kubernetes-73492
