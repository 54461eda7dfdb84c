id: K04
title: A watch cache drops the deletion of an object whose last state is compacted
suite: control-plane
source: kubernetes#123072
violates: [apiserver/informers-go-forward, apiserver/informers-catch-up]
faults: compaction
properties: [apiserver/informers-catch-up]
edits:
  # The store no longer knows the last state, so the cacher makes no event.
  - file: models/apiserver/cacher/listing.ts
    find: |2
        if (event === null) return;
    replace: |2
        if (event === null) return;
        if (type === "delete" && Number(event.old!.metadata.resourceVersion) < turn.state.compactor.revision) return;
# An object is deleted that has not changed for longer than the store keeps its history.
focus:
  system:
    masters: 1
    nodes: 1
    etcd: external
    etcdMembers: 1
    objects:
      - apiVersion: policy/v1
        kind: PodDisruptionBudget
        metadata: { name: old, namespace: default }
        spec: { maxUnavailable: 1, selector: { matchLabels: { app: old } } }
  network: { loss: 0, duplicate: 0, reorder: 0 }
  workload:
    - { kind: delete, atMs: 35000, resource: poddisruptionbudgets, name: old }
  faults: []
  phases: { chaosMs: 37000, settleMs: 100000, stayDown: [] }
