id: etcd-12578
title: A new cluster never elects a leader if its members are killed just after they have created their logs
reference: etcd#12578, closed as stale; etcd#2877 was the same
affects: etcd 3.4.16, 3.5.2, 3.7.4 and 3.7.5
evidence: reproduced
reproducedOn: servers
severity: stuck
consequence: The cluster serves no write until a user deletes its data directories. No data is lost.
preconditions: A lone member, or every member, dies in its first start, between creating its write-ahead log and storing the first entries.
suites: [store]
properties: [real/cluster-starts]
scenario: scenarios/real/killed-in-the-first-start.yaml
# bootstrap takes any write-ahead log as proof that the initial members are stored.
edits: only-real
