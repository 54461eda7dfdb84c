id: new-watch-reports-a-late-start
title: A watch without a start revision gets events from before the revision that confirms it
reference: unreported; etcd#20243 asks for a test of this revision
affects: etcd 3.7.4 and 3.7.5
evidence: reproduced
reproducedOn: servers
severity: minor
consequence: A client that reads the keys at the confirmed revision, and then applies the events, sees old values again.
preconditions: A key changes while the goroutine that creates the watch is delayed.
suites: [store]
properties: [store/watch-filter]
scenario: scenarios/real/watch-confirmed-after-a-change.yaml
# etcd's API guide promises the events "following the revision of the watch creation response header revision", but
# recvLoop reads that revision only after it has registered the watcher.
edits: only-real
