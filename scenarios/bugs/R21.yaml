id: R21
title: A leader that removes itself steps down at once
suite: raft
source: etcd#10563
violates: [raft/leader-is-elected, raft/campaigns-follow-votes]
faults: partition
edits:
  - file: models/raft/membership.ts
    find: |2
        if (index > state.commitIndex) return state;
        if (isJoint(configuration)) {
    replace: |2
        if (index > state.commitIndex && isVoter(configuration, state.config.id)) return state;
        if (isJoint(configuration)) {
