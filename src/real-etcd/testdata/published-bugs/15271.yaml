# When it was saved: stream c1@2144572/1 of c1 at m2 is told of "k2" at revision 2 again
suite: store
module: seatrial:real?suite=store&release=v3.5.2
title: Regression of store/watch-unique
seed: 2864368391
system:
  members: 3
  clients: 1
  config: { electionTimeoutMs: 500, electionTimeoutMaxMs: 1000, snapshotEntries: 5 }
  client: { sessions: 4 }
network: { latencyJitterUs: 50, tailDoublingsMax: 0 }
disk: { syncMinUs: 0, syncJitterUs: 0, tailDoublingsMax: 0 }
clock: { driftMax: 0.04 }
workload:
  - { kind: watch, atMs: 28, session: 1, to: leader, key: "", prefix: true, prevKv: true, forMs: 3500 }
  - { atMs: 150, session: 3, to: leader, kind: put, key: k2, value: v2 }
  - { atMs: 1600, session: 3, to: leader, kind: put, key: k3, value: v18, count: 12 }
faults:
  - { kind: pause, atMs: 476, target: leader, durationMs: 1524 }
phases: { chaosMs: 2100 }
expect: { verdict: holds, regressionOf: store/watch-unique }
