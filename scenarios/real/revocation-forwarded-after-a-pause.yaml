# The goroutine that revokes the expired lease pauses after it has checked that m1 leads.
title: A former leader forwards the revocation of a lease that its successor has renewed
suite: store
module: seatrial:real?suite=store

system:
  members: 3
  clients: 1
  config: { heartbeatIntervalMs: 100, electionTimeoutMs: 500, electionTimeoutMaxMs: 1000 }

network: { latencyMinUs: 10000, latencyJitterUs: 0, tailDoublingsMax: 0 }

workload:
  - { kind: moveLeader, atMs: 100, target: m1 }
  - { kind: grant, atMs: 500, client: c1, to: m1, lease: 1, ttlMs: 2000 }
  - { kind: moveLeader, atMs: 3200, target: m2 }
  - { kind: keepAlive, atMs: 3600, client: c1, to: m2, lease: 1 }

faults:
  - { kind: pause, atMs: 2400, target: m1, durationMs: 1600, goroutine: { at: (*list).Register, eachMs: 1600 } }

phases: { chaosMs: 4500 }

expect: { verdict: violated, finding: former-leader-revokes-a-lease, property: store/lease-keys-stay }
