id: R15
title: A member refuses a snapshot in which it is only an outgoing voter
suite: raft
source: etcd#12631
violates: [raft/members-converge, raft/snapshots-are-installed]
faults: joint configuration, snapshot
properties: [raft/members-converge]
edits:
  - file: models/raft/snapshot.ts
    find: |2
        if (snapshot.index <= state.commitIndex) {
          effects.push(note.snapshotIgnoredStale);
    replace: |2
        const { voters, learners } = snapshot.configuration;
        if (snapshot.index <= state.commitIndex || ![...voters, ...learners].includes(state.config.id)) {
          effects.push(note.snapshotIgnoredStale);
focus:
  system:
    config: { snapshotEntries: 5, snapshotCatchUpEntries: 0, autoLeave: false }
