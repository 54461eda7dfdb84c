id: R10
title: A follower advances its commit index past the last entry that it matched
suite: raft
source: Raft paper fig. 2
violates: [raft/state-machine-safety, raft/monotonic-commit-index, raft/appends-are-answered]
faults: delay
properties: [raft/state-machine-safety]
edits:
  - file: models/raft/replication-follower.ts
    find: |2
        const commitIndex = Math.max(state.commitIndex, Math.min(leaderCommit, lastNew));
    replace: |2
        const commitIndex = Math.max(state.commitIndex, Math.min(leaderCommit, lastIndex(state.log)));
