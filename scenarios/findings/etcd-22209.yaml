id: etcd-22209
title: A read of keys without their values omits their leases
reference: etcd#22209; fix in PR 22212, open
affects: etcd 3.7.4 and 3.7.5, but not 3.6
evidence: reproduced
reproducedOn: simulator
severity: minor
consequence: The answer has the lease 0 for a key that has a lease.
preconditions: A read sets keys_only. No fault is needed.
suites: [store]
properties: [store/linearizable-history, store/serializable-reads]
scenario: scenarios/real/leased-key-without-its-value.yaml
# rangeKeys answers from the index in memory, which has no leases.
edits: only-real
