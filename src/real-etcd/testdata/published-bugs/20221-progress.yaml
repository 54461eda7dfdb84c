# When it was saved: stream c1@1020000/1 starts at revision 20, but m1 reports its progress at revision 3
suite: store
module: seatrial:real?suite=store&release=v3.5.2
title: Regression of real/watch-progress-is-not-early
seed: 4217117502
system: { members: 1, clients: 1 }
workload:
  - { kind: watch, key: "", startRevision: seen+20 }
phases: { chaosMs: 100 }
expect: { verdict: holds, regressionOf: real/watch-progress-is-not-early }
