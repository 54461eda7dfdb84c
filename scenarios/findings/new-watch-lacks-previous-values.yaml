id: new-watch-lacks-previous-values
title: The first events of a new watch lack the previous values that it has asked for
reference: unreported; etcd#10681 and kubernetes#76624 have the same symptom after a compaction
affects: etcd 3.7.4, and 3.5.17 and 3.7.5 in the simulator
evidence: reproduced
reproducedOn: servers
severity: minor
consequence: An update or a deletion arrives without its previous value, although that value is not compacted.
preconditions: The goroutine that creates the watch is delayed until the watch has its first event.
suites: [store]
properties: [store/watch-previous-value]
scenario: scenarios/real/watch-created-by-a-paused-goroutine.yaml
# recvLoop stores the options of a watch only after it has registered the watcher.
edits: only-real
