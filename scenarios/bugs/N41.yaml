id: N41
title: A leader that was demoted to a learner still leads
suite: raft
source: etcd-io/raft#83
violates: [raft/leader-is-elected, raft/changes-are-finished]
faults: none
edits:
  - file: models/raft/membership.ts
    find: if (isVoter(configuration, state.config.id)) return state;
    replace: if (isVoter(configuration, state.config.id) || configuration.learners.includes(state.config.id)) return state;
