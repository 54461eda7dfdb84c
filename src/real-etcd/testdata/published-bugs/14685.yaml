# When it was saved: m1 reports revision 3, but the entries that it has applied lead only to revision 2
suite: store
module: seatrial:real?suite=store&release=v3.5.2
title: Regression of real/store-follows-log
seed: 700582661
system: { members: 1, clients: 1 }
workload:
  - { key: k2, kind: watch }
  - { atMs: 90, kind: put, key: k3, value: v15 }
  - { kind: defragment, atMs: 100 }
faults:
  - { kind: kill, downMs: 1, target: self, on: { process: m1, effect: persist, detail: file sync, nth: 6 } }
phases: { chaosMs: 200 }
expect: { verdict: holds, regressionOf: real/store-follows-log }
