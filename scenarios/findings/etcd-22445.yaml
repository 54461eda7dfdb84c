id: etcd-22445
title: A transaction may delete all keys from a key on, and put one of them
reference: etcd#22445; the fix is proposed in etcd#22395
affects: etcd 3.5.2 and 3.7.4
evidence: reproduced
reproducedOn: simulator
severity: unsafe
consequence: A key changes twice in one revision. According to etcd#22376, a compaction can then lose its value.
preconditions: A transaction puts a key, and deletes a range without an end that covers it. No fault is needed.
suites: [store]
properties: [real/invalid-requests-are-refused]
scenario: scenarios/real/put-into-a-deleted-open-range.yaml
# checkIntervals takes the range end "\x00" for the lowest key, instead of for no end.
edits: only-real
