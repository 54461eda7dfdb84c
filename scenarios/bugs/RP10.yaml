id: RP10
title: A member that answered once counts in every later quorum check
suite: raft
source: etcd raft, Config.CheckQuorum
violates: [raft/check-quorum]
faults: partition
edits:
  - file: models/raft/election.ts
    find: "leader.progress.map(notHeardFrom)"
    replace: "leader.progress"
