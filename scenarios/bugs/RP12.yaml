id: RP12
title: A follower learns of commits only from appends without entries
suite: raft
source: Raft paper, figure 2
violates: [raft/appends-are-answered]
faults: none
edits:
  - file: models/raft/replication-follower.ts
    find: "appended, message.leaderCommit, lastNew"
    replace: "appended, message.entries.length > 0 ? 0 : message.leaderCommit, lastNew"
