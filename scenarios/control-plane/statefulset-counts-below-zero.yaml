title: A StatefulSet gets a third template before its pod is ready with the second
suite: control-plane

system:
  masters: 1
  nodes: 1
  objects:
    - apiVersion: apps/v1
      kind: StatefulSet
      metadata: { name: db }
      spec:
        serviceName: db
        podManagementPolicy: Parallel
        selector: { matchLabels: { app: db } }
        template:
          metadata: { labels: { app: db } }
          spec: { terminationGracePeriodSeconds: 1, containers: [{ name: main, image: "app:v1" }] }

workload:
  - { kind: setImage, atMs: 10000, resource: statefulsets, name: db, container: main, image: "app:v2" }
  - kind: setImage
    atMs: 10000
    on: { process: managerLeader, effect: send, detail: apiCall create pods }
    resource: statefulsets
    name: db
    container: main
    image: "app:v3"

phases: { chaosMs: 20000 }

expect:
  verdict: violated
  property: workloads/statuses-are-valid
  finding: statefulset-counts-below-zero
