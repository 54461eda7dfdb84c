title: A transaction deletes all keys, and puts one
suite: store
module: seatrial:real?suite=store

system: { members: 1, clients: 1 }

workload:
  - { kind: txn, atMs: 100, success: [{ kind: delete, key: "", prefix: true }, { kind: put, key: k, value: v }] }

phases: { chaosMs: 500 }

expect: { verdict: violated, finding: etcd-22445, property: real/invalid-requests-are-refused }
