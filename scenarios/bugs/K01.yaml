id: K01
title: The kubelet's first list of its pods comes from an old cache
suite: control-plane
source: kubernetes#59848
violates: [node/terminating-never-restarted, node/first-lists-are-fresh]
faults: stale API server, kubelet restart
edits:
  - file: models/kubelet/defaults.ts
    find: ', firstList: "" },'
    replace: " },"
# A node is drained, and its kubelet restarts and asks an API server that is behind.
# A pod that has ended starts again, which shows before two pods of the StatefulSet run at once.
focus:
  system:
    masters: 2
    nodes: 2
    etcd: external
    etcdMembers: 1
    objects:
      - apiVersion: apps/v1
        kind: StatefulSet
        metadata: { name: db, namespace: default }
        spec:
          replicas: 2
          serviceName: db
          podManagementPolicy: Parallel
          selector: { matchLabels: { app: db } }
          template:
            metadata: { labels: { app: db } }
            spec: { terminationGracePeriodSeconds: 1, containers: [{ name: app, image: "app:v1" }] }
  network: { loss: 0, duplicate: 0, reorder: 0 }
  workload:
    - { kind: drain, atMs: 8200, node: node-1, gracePeriodSeconds: 1, timeoutMs: 10000 }
    - { kind: uncordon, atMs: 26000, session: 1, node: node-1 }
  faults:
    - { kind: clog, atMs: 8000, from: m1, to: api-2, durationMs: 18000 }
    - { kind: kill, atMs: 14500, target: kubelet-1, downMs: 50 }
    - { kind: link, atMs: 14500, from: api-1, to: kubelet-1, loss: 1, durationMs: 10000 }
  phases: { chaosMs: 30000, stayDown: [] }
