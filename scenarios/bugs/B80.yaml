id: B80
title: The kubelet restarts a container that failed its probe before the old one has stopped
suite: control-plane
source: kubernetes pkg/kubelet/kuberuntime, SyncPod kills before it starts
violates: [node/one-instance-of-a-container, node/containers-start-in-order]
faults: a program that hangs
properties: [node/one-instance-of-a-container]
edits:
  - file: models/kubelet/sync.ts
    find: |2
        return stopContainers(
          turn,
          worker,
          actions.kills.map(({ running }) => running),
          actions.kills,
        );
    replace: |2
        const stopping = stopContainers(
          turn,
          worker,
          actions.kills.map(({ running }) => running),
          actions.kills,
        );
        return actions.starts.length > 0 ? startNext(turn, stopping, { ...actions, inits: [] }) : stopping;
# Few generated pods hang.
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
      atMs: 2000
      objects:
        - apiVersion: v1
          kind: Pod
          metadata: { name: one, namespace: default }
          spec:
            nodeName: node-1
            terminationGracePeriodSeconds: 4
            containers: [{ name: main, image: "hanging:v1", livenessProbe: { httpGet: { path: /, port: 80 }, periodSeconds: 1 } }]
  faults: []
  phases: { chaosMs: 20000, stayDown: [] }
