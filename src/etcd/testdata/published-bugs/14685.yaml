# When it was saved: stream c1@120000/4 of c1 at m1 is sent a response of revision 3, where the member's store has
# revision 2
suite: store
module: seatrial:real?suite=store&release=v3.5.2
title: Regression of store/watch-bookmarks
seed: 700582661
system: { members: 1, clients: 1 }
workload:
  - { key: k2, kind: watch }
  - { atMs: 90, kind: put, key: k3, value: v15 }
  - { kind: defragment, atMs: 100 }
faults:
  - { kind: kill, downMs: 1, target: self, on: { process: m1, effect: persist, detail: file sync, nth: 6 } }
phases: { chaosMs: 200 }
expect: { verdict: holds, regressionOf: store/watch-bookmarks }
