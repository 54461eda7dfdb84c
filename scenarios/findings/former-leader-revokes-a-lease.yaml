id: former-leader-revokes-a-lease
title: A former leader whose disk recovers revokes leases that its successor has renewed
reference: unreported; the symptom of etcd#15247, whose check etcd#18428 skips after a recent tick
affects: etcd 3.7.5
evidence: reproduced
reproducedOn: servers
severity: unsafe
consequence: A lease and its keys are deleted just after a renewal, so two clients can believe that they hold one lock.
preconditions: A leader's disk hangs while it applies a grant or a revocation, until another member leads and the lease has run out at the old leader. A pause of the revoking goroutine has the same effect.
suites: [store]
properties: [store/lease-keys-stay, store/lock-exclusive]
scenario: scenarios/real/lease-revoked-by-a-former-leader.yaml
# ensureLeadership accepts any member that has just ticked, and a follower forwards the revocation to its leader.
edits: only-real
