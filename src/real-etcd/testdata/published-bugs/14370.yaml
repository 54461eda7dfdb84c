# When it was saved: c1's put k3="v44" at m1 (c1@220000/1) was acknowledged, but after the restart of m1, 0 of 1
# write-ahead logs have index 5 of term 2
suite: store
module: seatrial:real?suite=store&release=v3.5.2
title: Regression of store/acknowledged-writes-survive
seed: 1489485458
system: { members: 1, clients: 1 }
workload:
  - { atMs: 1000, kind: put, key: k3, value: v44 }
faults:
  - kind: crash
    atMs: 1000
    on: { process: m1, effect: send, detail: answer }
    target: self
    downMs: 100
phases: { chaosMs: 1200 }
expect: { verdict: holds, regressionOf: store/acknowledged-writes-survive }
