# When it was saved: stream c3@2240000/15 of c3 at m3 is not told of the delete of "k2" at revision 27, which is not
# compacted: 27 is the oldest left
suite: store
module: seatrial:real?suite=store&release=v3.5.17
title: Regression of store/watch-compaction
seed: 72598083
system:
  members: 3
  clients: 4
  config:
    electionTimeoutMs: 500
    electionTimeoutMaxMs: 1000
    clockDriftBound: 1.5
    snapshotEntries: 5
    snapshotCatchUpEntries: 1
    requestTimeoutMs: 1500
    watchProgressIntervalMs: 300
  client: { sessions: 5, requestTimeoutMs: 400, watchSilenceMs: 500 }
  watchLimits: { channelResponses: 1, batchRevisions: 5, fragmentBytes: 100 }
network: { latencyMinUs: 3000 }
disk: { syncMinUs: 50, tailDoublingsMax: 0 }
clock: { skewMaxUs: 1000000 }
workload:
  - { atMs: 1, client: c2, session: 2, kind: delete, key: k2 }
  - { atMs: 42, session: 1, kind: delete, key: "", prefix: true, prevKv: true }
  - { kind: compact, atMs: 45, client: c2, session: 1, revision: 1 }
  - { kind: compactTo, atMs: 51 }
  - { atMs: 55, client: c2, kind: put, key: k2, value: v4 }
  - { kind: watch, atMs: 92, client: c4, key: "", prefix: true, prevKv: true, fragment: true }
  - { kind: compactTo, atMs: 121, session: 2, keep: 2 }
  - { kind: compactTo, atMs: 124, client: c3, session: 2, keep: 4 }
  - { kind: compactTo, atMs: 136, client: c2 }
  - { atMs: 142, session: 4, kind: put, key: burst, value: early, count: 14 }
  - { kind: compactTo, atMs: 142, session: 4, keep: 2 }
  - { atMs: 142, session: 4, kind: put, key: burst, value: late, count: 3 }
  - atMs: 158
    client: c2
    session: 2
    to: staleLeader
    kind: put
    key: k2
    value: v10
    lease: 3
    count: 3
  - { atMs: 161, client: c2, to: follower, kind: delete, key: k2 }
  - { atMs: 179, client: c3, session: 1, kind: delete, key: k1 }
  - { atMs: 190, client: c2, session: 2, kind: delete, key: k3, rangeEnd: k9 }
  - { atMs: 207, client: c3, session: 2, to: m2, kind: delete, key: k3, prevKv: true }
  - { atMs: 223, client: c3, session: 2, kind: delete, key: "", prefix: true, prevKv: true }
  - { atMs: 265, client: c2, session: 3, kind: put, key: k2, value: v19 }
  - { atMs: 269, client: c2, kind: delete, key: k3, rangeEnd: k1, prevKv: true }
  - { kind: compact, atMs: 274, to: leader, revision: 3 }
  - { atMs: 283, to: leader, kind: delete, key: k1, prevKv: true }
  - { atMs: 294, client: c3, session: 1, to: m2, kind: put, key: k3, value: v24, lease: 1, count: 3 }
  - { atMs: 297, client: c2, session: 2, kind: put, key: k1, value: v25 }
  - { kind: compactTo, atMs: 300, client: c2, session: 3 }
  - kind: watch
    atMs: 1100
    session: 3
    to: m1
    key: ""
    prefix: true
    startRevision: 1
    progressNotify: true
    fragment: true
    forMs: 1000
  - kind: watch
    atMs: 1100
    client: c2
    session: 3
    to: m2
    key: ""
    prefix: true
    startRevision: 1
    progressNotify: true
    fragment: true
    forMs: 1000
  - kind: watch
    atMs: 1100
    client: c3
    session: 3
    to: m3
    key: ""
    prefix: true
    startRevision: 1
    progressNotify: true
    fragment: true
    forMs: 1000
  - { atMs: 1250, session: 3, kind: put, key: k2, value: v33 }
  - { kind: compactTo, atMs: 1427, client: c3, keep: 1 }
  - { kind: compactTo, atMs: 1429, client: c3, session: 2, keep: 3 }
  - { atMs: 1443, session: 1, kind: delete, key: k3 }
  - { kind: compact, atMs: 1466, client: c3, revision: seen-2 }
  - { atMs: 1474, client: c3, session: 1, kind: put, key: k1, value: v39 }
  - { atMs: 1501, session: 1, kind: delete, key: k2 }
  - { atMs: 1642, client: c2, session: 2, kind: put, key: k2, value: v43, count: 3 }
  - { atMs: 1658, session: 1, kind: delete, key: k3 }
  - { atMs: 1720, client: c2, session: 2, kind: delete, key: k1 }
  - { kind: compact, atMs: 1723, to: leader, revision: seen+1 }
  - { atMs: 1731, client: c3, session: 1, kind: delete, key: k1 }
  - { kind: compact, atMs: 1783, client: c2, session: 2, revision: seen+1 }
  - { kind: compactTo, atMs: 1853, client: c2, session: 2, keep: 4 }
  - { atMs: 1888, client: c2, session: 2, kind: put, key: k3, value: v54, lease: 2 }
  - { atMs: 1926, session: 2, kind: delete, key: k1, rangeEnd: k1 }
  - kind: watch
    atMs: 1954
    to: leader
    key: ""
    prefix: true
    startRevision: seen+5
    prevKv: true
    progressNotify: true
    forMs: 2100
  - { atMs: 1962, client: c2, session: 3, kind: put, key: k3, value: v58 }
  - { atMs: 1962, client: c2, session: 3, kind: delete, key: k3, prevKv: true }
  - { atMs: 2000, client: c2, session: 3, kind: put, key: k3, value: v60, count: 3 }
  - { kind: watch, atMs: 2800, session: 3, to: m1, key: "", prefix: true, startRevision: 1, forMs: 1000 }
  - kind: watch
    atMs: 2800
    client: c2
    session: 3
    to: m2
    key: ""
    prefix: true
    startRevision: 1
    forMs: 1000
  - kind: watch
    atMs: 2800
    client: c3
    session: 3
    to: m3
    key: ""
    prefix: true
    startRevision: 1
    forMs: 1000
faults:
  - { kind: pause, atMs: 142, target: c4, durationMs: 2254 }
  - kind: crash
    atMs: 300
    on: { process: leader, effect: persist, detail: file write, nth: 10, edge: before }
    target: self
    downMs: 100
    torn: true
  - kind: crash
    atMs: 300
    on: { process: leader, effect: persist, detail: file write, nth: 16, edge: before }
    target: self
    downMs: 100
    torn: true
  - kind: pause
    atMs: 1400
    target: leader
    durationMs: 700
    goroutine: { first: 2432, last: 2559, eachMs: 30 }
  - { kind: crash, atMs: 2000, target: leader, downMs: 1, torn: true }
phases: { chaosMs: 3000 }
expect: { verdict: holds, regressionOf: store/watch-compaction }
