id: etcd-22445
title: A transaction may delete all keys from a key on, and put one of them
reference: etcd#22445; the fix is proposed in etcd#22395
affects: etcd 3.7.4, and 3.5.17 and 3.7.5 in the simulator
evidence: reproduced
reproducedOn: servers
severity: unsafe
consequence: A key changes twice in one revision. After a compaction at that revision, a read of the key crashes etcd 3.7.4, and the key is lost (etcd#22376).
preconditions: A transaction puts a key, and deletes a range without an end that covers it. No fault is needed.
suites: [store]
properties: [real/invalid-requests-are-refused]
scenario: scenarios/real/put-into-a-deleted-open-range.yaml
# checkIntervals takes the range end "\x00" for the lowest key, instead of for no end.
edits: only-real
