id: etcd-13871
title: A transaction fails as compacted if it reads at a negative revision
reference: etcd#13871, closed as stale
affects: etcd 3.5.2, 3.7.4 and 3.7.5
evidence: reproduced
reproducedOn: simulator
severity: minor
consequence: The transaction is refused, although rpc.proto promises the newest revision for such a read.
preconditions: A read within a transaction names a revision below -1, or -1 after a compaction. No fault is needed.
suites: [store]
# The properties expect the writes of the refused transaction, so a watch may miss them before its caller has an answer.
properties:
  - store/linearizable-history
  - store/serializable-reads
  - store/watch-reliable
  - store/calls-happen-once
  - real/store-follows-log
scenario: scenarios/real/negative-revision-in-a-transaction.yaml
# checkRange takes only 0 for the newest revision.
edits: only-real
