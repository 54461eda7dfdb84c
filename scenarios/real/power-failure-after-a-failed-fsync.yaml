title: A member restarts after a failed fsync, acknowledges a write, and loses power
suite: store
module: seatrial:real?suite=store

system: { members: 1, clients: 1 }

workload:
  # This record reaches into the log's second page, so later fsyncs do not store the first one.
  - kind: txn
    atMs: 510
    success:
      - &op
        kind: delete
        key: aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa
        rangeEnd: bbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbb
    failure: [*op, *op, *op, *op, *op, *op, *op, *op, *op, *op, *op, *op, *op, *op, *op, *op, *op, *op, *op]
  - { kind: put, atMs: 5000, session: 1, key: k, value: v }

faults:
  - { kind: diskError, atMs: 500, target: m1, calls: sync, durationMs: 50 }
  - { kind: crash, atMs: 5500, target: m1, downMs: 100 }

phases: { chaosMs: 6000 }

expect: { verdict: violated, finding: log-after-a-failed-fsync, property: store/acknowledged-writes-survive }
