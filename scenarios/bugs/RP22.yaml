id: RP22
title: A leader never checks its quorum a second time
suite: raft
source: etcd raft, Config.CheckQuorum
violates: [raft/check-quorum]
faults: none
edits:
  - file: models/raft/election.ts
    find: "  effects.push(checkQuorumTimer(config));\n  return update"
    replace: "  return update"
