id: B53
title: A watch from a version that the server has not reached begins with older events
suite: control-plane
source: kubernetes apiserver storage/cacher/cache_watcher.go, process, without the comparison with the requested version; etcd#20221
violates: [apiserver/informers-go-forward, apiserver/watches-are-complete]
faults: stale API server
edits:
  - file: models/apiserver/cacher/watches.ts
    find: "fromRevision: Math.max(version, revision),"
    replace: "fromRevision: revision,"
# The store's messages to api-2 are delayed, and a kubelet that has seen more from api-1 must use api-2.
focus:
  system:
    masters: 2
    nodes: 1
    etcd: external
    etcdMembers: 1
    objects:
      - apiVersion: apps/v1
        kind: ReplicaSet
        metadata: { name: web, namespace: default }
        spec:
          replicas: 2
          selector: { matchLabels: { app: web } }
          template:
            metadata: { labels: { app: web } }
            spec: { terminationGracePeriodSeconds: 1, containers: [{ name: app, image: "app:v1" }] }
  network: { loss: 0, duplicate: 0, reorder: 0 }
  workload:
    - { kind: scale, atMs: 8200, resource: replicasets, name: web, replicas: 4 }
  faults:
    - { kind: clog, atMs: 8000, from: m1, to: api-2, durationMs: 13000 }
    - { kind: link, atMs: 10500, from: api-1, to: kubelet-1, loss: 1, durationMs: 10000 }
  phases: { chaosMs: 25000, stayDown: [] }
