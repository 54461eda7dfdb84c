id: RP15
title: A leader ignores the hint of a refusal, and backs up one entry at a time
suite: raft
source: Raft paper 5.3
violates: [raft/log-backtracking]
faults: leader lost
edits:
  - file: models/raft/progress.ts
    find: "config.fastBackup ? agreedAt"
    replace: "config.fastBackup && hintIndex < 0 ? agreedAt"
