id: HX02
title: A leader does not look for committed entries when its quorum has shrunk
suite: raft
source: "etcd-io/raft 2902537, cockroachdb/cockroach#3642"
violates: [raft/membership-change-completes]
faults: removal of the last other voter, and no later request
edits:
  - file: models/raft/propose.ts
    find: "if (inForce(next).voters.length === 1 || entry.kind === \"configuration\") awaitOwnWrite(next, effects);"
    replace: "if (inForce(state).voters.length === 1) awaitOwnWrite(next, effects);"
