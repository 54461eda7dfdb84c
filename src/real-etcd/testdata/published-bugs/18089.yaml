# When it was saved: stream c1@320000/5 of c1 at m1 is not told of the delete of "k3" at revision 3, which is not
# compacted: 3 is the oldest left
suite: store
module: seatrial:real?suite=store&release=v3.5.2
title: Regression of store/watch-compaction
seed: 2442334675
system: { members: 1, clients: 1 }
workload:
  - { kind: put, key: k3, value: v60 }
  - { kind: delete, key: k3 }
  - { kind: compactTo }
  - { kind: watch, atMs: 1000, key: "", prefix: true, startRevision: 1 }
phases: { chaosMs: 1100 }
expect: { verdict: holds, regressionOf: store/watch-compaction }
