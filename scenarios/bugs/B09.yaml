id: B09
title: A leader never leaves a joint configuration by itself
suite: raft
source: Raft paper 6
violates: [raft/membership-change-completes, raft/changes-are-finished]
faults: none
properties: [raft/membership-change-completes]
edits:
  - file: models/raft/membership.ts
    find: |2
          if (!autoLeave || state.leader!.leadTransferee !== null || !committedInCurrentTerm(state)) return state;
    replace: |2
          if (autoLeave || state.leader!.leadTransferee !== null || !committedInCurrentTerm(state)) return state;
focus:
  system:
    config: { autoLeave: true }
