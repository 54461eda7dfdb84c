id: RP04
title: A voter that is demoted by joint consensus is removed instead
suite: raft
source: etcd raft, confchange.Changer.makeLearner
violates: [raft/changes-as-requested]
faults: none
edits:
  - file: models/raft/configuration.ts
    find: "votersOutgoing: configuration.voters, learners, learnersNext };"
    replace: "votersOutgoing: configuration.voters, learners, learnersNext: [] };"
