id: K65
title: The kubelet computes a new phase for a pod that has ended
suite: control-plane
source: kubernetes#54499, kubernetes#58711
violates: [node/terminal-phase-absorbing, node/pod-statuses-are-true]
faults: crash of the kubelet
properties: [node/terminal-phase-absorbing]
edits:
  - file: models/kubelet/status.ts
    find: |2
        if (kept !== null) {
    replace: |2
        if (kept !== null && worker.phase === "sync") {
# Only evicted pods show the bug: for other pods, the new phase would be the old one.
focus:
  system:
    masters: 1
    nodes: 1
    etcd: stacked
    etcdMembers: 0
    nodeOverrides: []
    objects: []
  workload:
    - kind: apply
      atMs: 3000
      objects:
        - apiVersion: v1
          kind: Pod
          metadata: { name: one, namespace: default }
          spec:
            nodeName: node-1
            terminationGracePeriodSeconds: 4
            containers: [{ name: main, image: "greedy:v1" }]
    - kind: apply
      atMs: 3100
      objects:
        - apiVersion: v1
          kind: Pod
          metadata: { name: two, namespace: default }
          spec:
            nodeName: node-1
            terminationGracePeriodSeconds: 4
            containers: [{ name: main, image: "greedy:v1" }]
  faults: [{ kind: kill, atMs: 30000, target: kubelet-1, downMs: 100 }]
  phases: { chaosMs: 40000, stayDown: [] }
