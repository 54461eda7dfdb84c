title: A leader that was paused and is still cut off renews a lease that its successor lets expire
suite: store
module: seatrial:real?suite=store

system:
  members: 3
  clients: 1
  config: { heartbeatIntervalMs: 100, electionTimeoutMs: 500, electionTimeoutMaxMs: 1000 }

workload:
  # m1 leads, whoever was elected first.
  - { kind: moveLeader, atMs: 100, target: m1 }
  - { kind: grant, atMs: 500, to: m1, lease: 1, ttlMs: 7000 }
  # m1 has ticked since its pause, so it asks no quorum.
  - { kind: keepAlive, atMs: 6850, to: m1, lease: 1 }

faults:
  - { kind: partition, atMs: 800, side: [m1, c1], durationMs: 7000 }
  - { kind: pause, atMs: 800, target: m1, durationMs: 6000 }

phases: { chaosMs: 12000 }

expect: { verdict: violated, finding: etcd-18428, property: store/lease-keys-stay }
