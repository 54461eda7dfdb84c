id: K64
title: A restarted kubelet starts pods again that had ended
suite: control-plane
source: kubernetes#37447
violates: [node/terminating-never-restarted, node/refusals-are-due, node/pod-statuses-are-true]
faults: crash of the kubelet
properties: [node/terminating-never-restarted]
edits:
  - file: models/kubelet/workers.ts
    find: |2
        const hasEnded = isPodTerminal(pod);
    replace: |2
        const hasEnded = false;
  # Otherwise the terminal phase in the status ends the pod again before anything starts.
  - file: models/kubelet/status.ts
    find: |2
        if (kept !== null) {
    replace: |2
        if (kept !== null && worker.phase !== "sync") {
# Only evicted pods show the bug: other pods that have ended would not start again anyway.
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
            containers: [{ name: main, image: "hungry:v1" }]
    - kind: apply
      atMs: 3100
      objects:
        - apiVersion: v1
          kind: Pod
          metadata: { name: two, namespace: default }
          spec:
            nodeName: node-1
            terminationGracePeriodSeconds: 4
            containers: [{ name: main, image: "hungry:v1" }]
    - kind: apply
      atMs: 3200
      objects:
        - apiVersion: v1
          kind: Pod
          metadata: { name: three, namespace: default }
          spec:
            nodeName: node-1
            terminationGracePeriodSeconds: 4
            containers: [{ name: main, image: "hungry:v1" }]
    - kind: apply
      atMs: 3300
      objects:
        - apiVersion: v1
          kind: Pod
          metadata: { name: four, namespace: default }
          spec:
            nodeName: node-1
            terminationGracePeriodSeconds: 4
            containers: [{ name: main, image: "hungry:v1" }]
  faults: [{ kind: kill, atMs: 30000, target: kubelet-1, downMs: 100 }]
  phases: { chaosMs: 40000, stayDown: [] }
