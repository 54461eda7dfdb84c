title: A member resumes a compaction at the revision of a deletion
suite: store
module: seatrial:real?suite=store&release=v3.5.17
system: { members: 1, clients: 1 }
workload:
  - { kind: put, atMs: 0, key: k, value: v, count: 2 }
  - { kind: delete, atMs: 100, key: k }
  # The first batch has these three revisions. It leaves only the deletion.
  - { kind: compact, atMs: 200, revision: 4 }
  - { kind: put, atMs: 2000, key: k, value: w }
  - { kind: watch, atMs: 2500, key: k, startRevision: 4 }
faults:
  - kind: kill
    atMs: 200
    target: self
    downMs: 1
    on: { effect: note, detail: store/compaction/history-removed, edge: before }
phases: { chaosMs: 3000 }
expect: { verdict: holds, regressionOf: store/watch-compaction }
