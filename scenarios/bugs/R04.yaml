id: R04
title: A configuration takes effect when it is applied, and not when it is in the log
suite: raft
source: etcd#7625
violates: [raft/durable-acknowledgements, raft/elected-by-quorum, raft/configuration-in-force, raft/heartbeats-reach-all]
faults: partition
edits:
  - file: models/raft/state.ts
    find: |2
        return newestConfiguration(state).configuration;
    replace: |2
        return configurationAt(state, state.lastApplied);
