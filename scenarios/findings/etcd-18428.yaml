# ensureLeadership asks a quorum only where the member has not ticked for three ticks, and renewals that come through a
# follower do not ask at all. The review of the change pointed out that a leader on the minority's side of a partition ticks.
id: etcd-18428
title: A leader that is cut off renews leases that its successor has revoked
reference: etcd#18428 (raised and disputed in its review; not reported as a bug)
affects: etcd 3.6.9, 3.7.4 and 3.7.5, and main in August 2026; by their changelogs also later releases of 3.5 and 3.4
evidence: reproduced
reproducedOn: servers
severity: unsafe
consequence: A client is told that a revoked lease has its full TTL, so two clients can believe that they hold one lock.
preconditions: A leader is partitioned with its client, and a new leader revokes the lease before the old one steps down, within two election timeouts.
suites: [store]
properties: [store/lease-renewal-honest, store/lease-keys-stay, store/lock-exclusive]
scenario: scenarios/store/lease-renewed-by-a-cut-off-leader.yaml
edits:
  - file: models/store/lease-calls.ts
    find: if (request.kind === "leaseTimeToLive" || isActive(turn)) answerLeaseCall(turn, asker, id, request);
    replace: if (request.kind === "leaseTimeToLive") answerLeaseCall(turn, asker, id, request);
  - file: models/store/lease-calls.ts
    find: |2
        if (takesOnce(turn, term, id)) answerLeaseCall(turn, { kind: "member", process: from }, id, request);
    replace: |2
        if (takesOnce(turn, term, id)) askAboutLease(turn, { kind: "member", process: from }, id, request);
