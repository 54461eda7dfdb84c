id: K68
title: The name of a container stays reserved after its creation was cancelled
suite: control-plane
source: containerd#4604
violates: [workloads/replicasets-converge, node/names-are-released]
faults: slow runtime
edits:
  - file: models/runtime/plugins/containerd.ts
    find: |2
        releasesNameOnCancel: true,
    replace: |2
        releasesNameOnCancel: false,
# Only a third of the runs use containerd, and in few of them a creation hangs.
focus:
  system:
    masters: 1
    nodes: 1
    etcd: stacked
    etcdMembers: 0
    nodeOverrides: []
    runtime: containerd
    objects: 
      - apiVersion: apps/v1
        kind: Deployment
        metadata: { name: web, namespace: default }
        spec:
          replicas: 1
          selector: { matchLabels: { app: web } }
          template:
            metadata: { labels: { app: web } }
            spec:
              containers: [{ name: main, image: "stalling:v1" }]
  workload: []
  faults: []
  phases: { chaosMs: 5000, stayDown: [] }
