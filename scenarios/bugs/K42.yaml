id: K42
title: A controller compares endpoints with an older slice than it has last written
suite: control-plane
source: "kubernetes#125638, #127429"
violates: [workloads/endpoints-follow-pods, network/idle-slices-are-done, network/slice-writes-match-the-view]
# Of Endpoints; in EndpointSlice, where a tracker of generations keeps it from happening, it is the tracker that fails.
faults: delayed watch
edits:
  - file: models/controllers/endpointslice/tracker.ts
    find: |2
        return generation === DELETED ? seen !== undefined : seen === undefined || seen < generation;
    replace: |2
        return generation === DELETED ? seen !== undefined : seen === undefined;
focus:
  system:
    masters: 2
    nodes: 1
    etcd: external
    etcdMembers: 1
    objects:
      [
        {
            apiVersion: v1,
            kind: Pod,
            metadata: { name: own, labels: { app: own } },
            spec: { containers: [ { name: main, image: app:v1 } ] }
          },
        {
            apiVersion: v1,
            kind: Service,
            metadata: { name: own },
            spec: { selector: { app: own }, ports: [ { port: 80 } ] }
          }
      ]
  network:
    loss: 0
    duplicate: 0
    reorder: 0
  clock:
    driftMax: 0
    skewMaxUs: 0
  workload:
    - { kind: label, atMs: 24000, session: 0, resource: pods, namespace: default, name: own, values: { app: other } }
    - { kind: label, atMs: 24500, session: 0, resource: pods, namespace: default, name: own, values: { app: own } }
  faults:
    - { kind: kill, atMs: 1000, target: api-2, downMs: 34000 }
    - { kind: kill, atMs: 1000, target: controller-manager-1, downMs: 34000 }
    - {
        kind: link,
        atMs: 24000,
        on: { effect: send, detail: apiWatchEvents endpointslices, nth: 1, edge: before },
        durationMs: 0,
        from: self,
        to: managerLeader,
        loss: 1
      }
  phases:
    chaosMs: 36000
    stayDown: []
