title: A key changes between the start of a watch and its confirmation
suite: store
module: seatrial:real?suite=store

system: { members: 1, clients: 1 }

workload:
  - { kind: put, atMs: 100, key: k, value: old }
  - { kind: watch, atMs: 230, session: 1, key: k }
  - { kind: put, atMs: 300, key: k, value: new }

faults:
  # The first lock in recvLoop follows the call of `watchStream.Watch`.
  - { kind: pause, atMs: 230, target: m1, goroutine: { at: recvLoop, eachMs: 200 }, durationMs: 200 }

phases: { chaosMs: 500 }

expect: { verdict: violated, finding: new-watch-reports-a-late-start, property: store/watch-filter }
