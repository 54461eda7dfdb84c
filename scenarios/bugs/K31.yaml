id: K31
title: A ReplicaSet controller does not wait until its cache shows the pods that it has created
suite: control-plane
source: kubernetes#41675
violates: [workloads/replicaset-no-overshoot, workloads/apps/syncs-see-own-writes]
faults: delayed watch
properties: [workloads/apps/syncs-see-own-writes]
edits:
  # Since 1.36 a controller waits until it sees its own writes, which hides the bug.
  - file: models/controllers/replicaset/sync.ts
    find: "const stale = awaitOwnWrites(turn, key);"
    replace: "const stale = null as ReturnType<typeof awaitOwnWrites>;"
  - file: models/controllers/replicaset/sync.ts
    find: |2
        return state !== "unmet";
    replace: |2
        return true;
# The leader sends requests to one API server, and watches another. The only event of a new pod is lost on the way. The
# next event would reveal the gap, but without a scheduler there is none.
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
    - { kind: scale, atMs: 16000, resource: replicasets, name: web, replicas: 3 }
  faults:
    - { kind: kill, atMs: 0, target: controller-manager-2, downMs: 22000 }
    - { kind: kill, atMs: 7000, target: api-1, downMs: 1500 }
    - { kind: link, atMs: 11000, from: api-2, to: controller-manager-1, loss: 1, durationMs: 800 }
    - { kind: kill, atMs: 15500, target: scheduler-1, downMs: 8000 }
    - { kind: kill, atMs: 15500, target: scheduler-2, downMs: 8000 }
    - kind: link
      atMs: 15990
      "on": { process: api-2, effect: send, detail: apiWatchEvents pods, nth: 1, edge: before }
      durationMs: 0
      from: self
      to: controller-manager-1
      loss: 1
  phases: { chaosMs: 25000, stayDown: [] }
