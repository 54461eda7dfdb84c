id: idle-watch-ends-after-a-snapshot
title: A member that installs a snapshot cancels watches as compacted, although they have missed no compacted revision
reference: unreported; left over from etcd#15271, whose fix covers only watchers that get an event
affects: etcd 3.7.4 and 3.7.5
evidence: reproduced
reproducedOn: servers
severity: minor
consequence: The client must open a new watch, and usually reads all its keys again. No event is lost unnoticed.
preconditions: A watch has had no event since before the last compaction, and its member later falls behind until it needs a snapshot.
suites: [store]
properties: [store/watch-compaction]
scenario: scenarios/real/idle-watch-and-a-snapshot.yaml
# Only an event raises the minRev of a synced watcher, and Restore lets the watcher catch up from there.
edits: only-real
