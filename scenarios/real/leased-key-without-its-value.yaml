title: A client reads a leased key without its value
suite: store
module: seatrial:real?suite=store

system: { members: 1, clients: 1 }

workload:
  - { kind: leaseHold, keys: [k] }
  - { kind: get, atMs: 200, session: 1, key: k, keysOnly: true }

phases: { chaosMs: 500 }

expect: { verdict: violated, finding: etcd-22209, property: store/linearizable-history }
