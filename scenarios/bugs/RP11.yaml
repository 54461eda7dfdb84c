id: RP11
title: Learners get no heartbeats
suite: raft
source: Raft thesis 4.2.1
violates: [raft/heartbeats-reach-all]
faults: none
edits:
  - file: models/raft/replication-leader.ts
    find: "    const peer = progress[position]!;\n"
    replace: "    const peer = progress[position]!;\n    if (state.configurations.at(-1)!.configuration.learners.includes(peer.id)) continue;\n"
