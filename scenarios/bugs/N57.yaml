id: N57
title: The next availability check of a ReplicaSet is planned only if all its pods are ready
suite: control-plane
source: kubernetes#108266, kubernetes#41641
violates: [workloads/available-pods-are-counted, workloads/apps/idle-replicasets-are-done]
faults: crash
properties: [workloads/available-pods-are-counted]
edits:
  - file: models/controllers/replicaset/sync.ts
    find: |2
        if (minReadySeconds > 0 && readyReplicas !== availableReplicas) {
    replace: |2
        const { replicas = 1 } = set.spec;
        if (minReadySeconds > 0 && readyReplicas === replicas && availableReplicas !== replicas) {
# One pod never fits on a node.
focus:
  system:
    masters: 2
    nodes: 2
    nodeOverrides: []
    node: { cpu: "1", memory: 8Gi, pods: 110 }
    objects:
      - apiVersion: apps/v1
        kind: Deployment
        metadata: { name: web, namespace: default }
        spec:
          replicas: 3
          minReadySeconds: 30
          selector: { matchLabels: { app: web } }
          template:
            metadata: { labels: { app: web } }
            spec: { containers: [{ name: main, image: "app:v1", resources: { requests: { cpu: 600m } } }] }
  workload: []
  faults: [{ kind: kill, atMs: 15000, target: managerLeader, downMs: 10000 }]
  phases: { chaosMs: 30000, stayDown: [] }
