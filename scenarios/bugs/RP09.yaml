id: RP09
title: A member campaigns without a pre-vote once it has had a term
suite: raft
source: Raft thesis 9.6
violates: [raft/campaigns-follow-votes]
faults: leader lost
edits:
  - file: models/raft/election.ts
    find: "return state.config.preVote ? become"
    replace: "return state.config.preVote && state.currentTerm === 0 ? become"
