# When it was saved: stream c1@2220000/1 of c1 at m3 is told of revision 14, though it starts at 20
suite: store
module: seatrial:real?suite=store&release=v3.5.17
title: Regression of store/watch-filter
seed: 7
system:
  members: 3
  clients: 1
  config: { electionTimeoutMs: 500, electionTimeoutMaxMs: 1000, snapshotEntries: 5 }
workload:
  - { kind: watch, atMs: 1700, to: leader, key: "", prefix: true, startRevision: seen+20 }
  - { atMs: 3000, kind: put, key: k3, value: v96, count: 12 }
faults:
  - { kind: clog, atMs: 1500, durationMs: 1500, from: leader, to: m1 }
  - { kind: clog, atMs: 1800, durationMs: 1500, from: leader, to: m2 }
phases: { chaosMs: 3400 }
expect: { verdict: holds, regressionOf: store/watch-filter }
