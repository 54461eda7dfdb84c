id: LW5
title: After a restart, a member removes compacted history only when it applies the next command
suite: store
source: ours
violates: [store/history-is-removed]
faults: a crash between a compaction and the removal of its history
edits:
  - file: models/store/member.ts
    find: "if (turn.store.scrubbedRevision < turn.store.compactRevision) compactionApplied(turn);"
    replace: ""
  - file: models/store/member.ts
    find: "if (now.compactRevision !== old.compactRevision || now.scrubbedRevision < old.scrubbedRevision)"
    replace: "if (now.scrubbedRevision < now.compactRevision)"
