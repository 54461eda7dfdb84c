id: RP03
title: A leader takes one proposal more than its limit
suite: raft
source: etcd raft, Config.MaxUncommittedEntriesSize
violates: [raft/proposals-are-admitted]
faults: none
edits:
  - file: models/raft/propose.ts
    find: "length >= state.config.pendingProposalsMax"
    replace: "length > state.config.pendingProposalsMax"
