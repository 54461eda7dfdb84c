id: B85
title: A pod that has a node can be bound to another one
suite: control-plane
source: kubernetes pkg/registry/core/pod/storage/storage.go, setPodNodeAndMetadata
violates: [node/node-name-set-once, apiserver/bindings-are-checked]
faults: pause, leader change
edits:
  - file: models/apiserver/rest/binding.ts
    find: |2
        if (spec.nodeName !== undefined && spec.nodeName !== "")
    replace: |2
        if (spec.nodeName !== undefined && spec.nodeName === metadata.name)
# A scheduler must pause until its lease is over, while it has bindings to send.
focus:
  system:
    masters: 2
    nodes: 4
    etcd: stacked
    etcdMembers: 0
    nodeOverrides: []
    objects: 
      - apiVersion: apps/v1
        kind: Deployment
        metadata: { name: web, namespace: default }
        spec:
          replicas: 4
          selector: { matchLabels: { app: web } }
          template:
            metadata: { labels: { app: web } }
            spec:
              containers: [{ name: main, image: "app:v1" }]
  workload: [{ kind: cordon, atMs: 5000, node: node-1 }]
  faults:
    - kind: pause
      atMs: 500
      on: { effect: send, detail: apiCall create pods/binding, edge: before }
      target: self
      durationMs: 25000
  phases: { chaosMs: 40000, stayDown: [] }
