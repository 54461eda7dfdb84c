id: N38
title: A candidate never answers a request to transfer leadership
suite: raft
source: hashicorp/raft#413
violates: [raft/proposals-settle, raft/transfer-hands-over]
faults: elections
edits:
  - file: models/raft/transfer.ts
    find: |2
        if (leader === null) {
          effects.push({ kind: "reply", id
    replace: |2
        if (leader === null) {
          if (state.role !== "follower") return state;
          effects.push({ kind: "reply", id
