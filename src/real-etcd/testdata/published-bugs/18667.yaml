# When it was saved: no order of the calls explains the answers: c2's put probe="probe20.c2" at m2 (c2@0/7) is answered
# otherwise than the members carried it out: it took effect in operation 11 (revision 9: counter/2="1"@6, k1="v5"@8,
# k2="v4"@5, probe="probe10.c2"@9), which gives another answer
suite: store
module: seatrial:real?suite=store&release=v3.5.2
title: Regression of store/linearizable-history
seed: 200699640
system:
  members: 3
  clients: 2
  config:
    electionTimeoutMs: 500
    electionTimeoutMaxMs: 1000
    clockDriftBound: 1.5
    snapshotEntries: 20
    requestTimeoutMs: 1500
    watchProgressIntervalMs: 300
  client: { sessions: 5, attemptsMax: 4, watchSilenceMs: 3334 }
  coldStart: true
network: { latencyMinUs: 100, tailDoublingsMax: 0, loss: 0.2 }
disk: { syncMinUs: 50, tailDoublingsMax: 0 }
clock: { skewMaxUs: 1000000 }
workload:
  - { kind: increment, atMs: 1120, session: 1, key: counter/2 }
  - { atMs: 2017, session: 3, kind: put, key: k1, value: v3 }
  - { atMs: 2018, session: 3, kind: put, key: k2, value: v4 }
  - { atMs: 2019, session: 3, kind: put, key: k1, value: v5 }
  - { kind: compactTo, atMs: 2022, session: 3, keep: 1 }
  - kind: txn
    atMs: 2054
    session: 3
    success: [ { kind: get, key: k2, revision: seen }, { kind: put, key: k1, value: v10.s1 } ]
  - kind: txn
    atMs: 2116
    session: 3
    success: [ { kind: put, key: k1, value: v11.s0 }, { kind: get, key: k2, revision: seen-1 } ]
faults:
  - kind: kill
    on: { process: m1, effect: persist, detail: file sync, nth: 12 }
    target: m1
    downMs: 200
  - kind: pause
    atMs: 3043
    on: { effect: persist, detail: file write, nth: 2, edge: before }
    target: self
    durationMs: 1973
phases: { chaosMs: 5300, stayDown: [ m1 ] }
expect: { verdict: holds, regressionOf: store/linearizable-history }
