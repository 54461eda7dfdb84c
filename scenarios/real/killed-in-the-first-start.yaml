title: A lone member is killed as soon as it has a write-ahead log
suite: store
module: seatrial:real?suite=store

system: { members: 1, clients: 1, coldStart: true }

faults:
  - { kind: kill, target: m1, downMs: 100, on: { effect: persist, detail: file rename } }

phases: { chaosMs: 1000 }

expect: { verdict: violated, finding: etcd-12578, property: real/cluster-starts }
