id: HN42
title: A leader takes proposals while it transfers leadership
suite: raft
source: hashicorp/raft PR 487
violates: [raft/transfer-stops-proposals, raft/proposals-are-admitted]
faults: proposals during a transfer
edits:
  - file: models/raft/propose.ts
    find: "  if (state.leader.leadTransferee !== null) {"
    replace: "  if (state.leader.leadTransferee !== null && false) {"
