title: A quota refuses the next revision of a StatefulSet that has no pods and keeps no history
suite: control-plane

system:
  masters: 1
  nodes: 1
  objects:
    - { apiVersion: v1, kind: ResourceQuota, metadata: { name: one }, spec: { hard: { count/controllerrevisions.apps: "1" } } }

workload:
  - kind: create
    atMs: 8000
    objects:
      - apiVersion: apps/v1
        kind: StatefulSet
        metadata: { name: db }
        spec:
          replicas: 0
          revisionHistoryLimit: 0
          selector: { matchLabels: { app: db } }
          template:
            metadata: { labels: { app: db } }
            spec: { containers: [{ name: main, image: "db:v1" }] }
  - kind: patch
    atMs: 12000
    resource: statefulsets
    name: db
    type: merge
    patch: { spec: { template: { metadata: { annotations: { version: "2" } } } } }
  - { kind: delete, atMs: 14000, resource: resourcequotas, name: one }

phases: { chaosMs: 20000 }

expect:
  verdict: violated
  finding: statefulset-deletes-its-current-revision
  property: workloads/apps/history-is-kept
