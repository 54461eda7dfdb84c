title: A ReplicationController gets only the pod that a quota allows, and a disruption budget counts by its size
suite: control-plane

system:
  masters: 1
  nodes: 1
  config: { controllers: { discovery: {}, replicationcontroller: {} } }
  objects:
    - { apiVersion: v1, kind: ResourceQuota, metadata: { name: team }, spec: { hard: { pods: "1" } } }
    - { apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: { name: web }, spec: { maxUnavailable: 1, selector: { matchLabels: { app: web } } } }

workload:
  - kind: apply
    atMs: 8000
    objects:
      - apiVersion: v1
        kind: ReplicationController
        metadata: { name: web }
        spec:
          replicas: 2
          template: { metadata: { labels: { app: web } }, spec: { containers: [{ name: main, image: "app:v1" }] } }

phases: { chaosMs: 10000, settleMs: 60000 }

expect: { excused: true }
