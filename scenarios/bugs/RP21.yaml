id: RP21
title: A transfer is never aborted
suite: raft
source: Raft thesis 3.10
violates: [raft/transfer-times-out]
faults: pause
edits:
  - file: models/raft/transfer.ts
    find: "effects.push(note.transferStarted, transferTimer(config));"
    replace: "effects.push(note.transferStarted);"
