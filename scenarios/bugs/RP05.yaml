id: RP05
title: A leader leaves a joint configuration by itself although autoLeave is off
suite: raft
source: etcd raft, ConfState.AutoLeave
violates: [raft/changes-are-finished]
faults: none
edits:
  - file: models/raft/membership.ts
    find: "if (!autoLeave || state.leader!"
    replace: "if (state.leader!"
