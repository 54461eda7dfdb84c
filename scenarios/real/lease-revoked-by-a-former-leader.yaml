title: A leader's disk hangs while it applies a revocation, and its successor renews another lease
suite: store
# With some seeds, split votes leave m1 without a successor.
seed: 2
module: seatrial:real?suite=store

system:
  members: 3
  clients: 2
  config: { heartbeatIntervalMs: 100, electionTimeoutMs: 500, electionTimeoutMaxMs: 1000 }

network: { latencyMinUs: 10000, latencyJitterUs: 0, tailDoublingsMax: 0 }
disk: { syncMinUs: 0, syncJitterUs: 0, tailDoublingsMax: 0 }

workload:
  - { kind: moveLeader, atMs: 100, target: m1 }
  - { kind: grant, atMs: 500, client: c1, to: m1, lease: 1, ttlMs: 2000 }
  - { kind: grant, atMs: 500, client: c2, to: m1, lease: 2, ttlMs: 9000 }
  # The revocation holds the lessor's lock while the backend waits for the disk.
  - { kind: revoke, atMs: 1000, client: c2, to: m1, lease: 2 }
  # The put makes Raft's loop wait too.
  - { kind: put, atMs: 1100, client: c2, session: 1, to: m1, key: k, value: v }
  - { kind: keepAlive, atMs: 3200, client: c1, to: m2, lease: 1 }

faults:
  # The revocation is in m1's log, but is not committed yet.
  - { kind: hungDisk, atMs: 1020, target: m1, durationMs: 2500 }

phases: { chaosMs: 4500 }

expect: { verdict: violated, finding: former-leader-revokes-a-lease, property: store/lease-keys-stay }
