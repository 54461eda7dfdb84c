title: A transaction reads at a negative revision
suite: store
module: seatrial:real?suite=store

system: { members: 1, clients: 1 }

workload:
  - { kind: txn, atMs: 100, success: [{ kind: get, key: k, revision: -2 }] }

phases: { chaosMs: 500 }

expect: { verdict: violated, finding: etcd-13871, property: store/linearizable-history }
