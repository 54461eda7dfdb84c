# When it was saved: c1's serializable read of all from "\u0000" is answered by m1 otherwise than what was there at
# revision 4
suite: store
module: seatrial:real?suite=store&release=v3.5.2
title: Regression of store/serializable-reads
seed: 3360143906
system: { members: 1, clients: 1 }
workload:
  - { atMs: 200, kind: put, key: k1, value: v2, count: 4 }
  - { atMs: 1000, kind: get, key: "", prefix: true, serializable: true }
faults:
  - { kind: pause, target: m1, durationMs: 500, goroutine: { at: (*store).Write, eachMs: 120 } }
  - kind: crash
    atMs: 500
    on: { process: m1, effect: persist, detail: file sync, nth: 2, edge: before }
    target: self
    downMs: 1
phases: { chaosMs: 1100 }
expect: { verdict: holds, regressionOf: store/serializable-reads }
