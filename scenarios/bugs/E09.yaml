id: E09
title: The revision goes back when a member restarts after a compaction
suite: store
source: etcd#17780
violates: [store/revision-monotonic, store/history-is-removed]
faults: crash after a compaction
edits:
  - file: models/store/compaction.ts
    find: |2
        const kept = Math.max(eventsFrom, compactRevision);
    replace: |2
        const kept = Math.max(eventsFrom, compactRevision + 1);
  - file: models/store/restore.ts
    find: |2
        store.revision = Math.max(INITIAL_STORE.revision, lastChange, compactRevision);
    replace: |2
        store.revision = Math.max(INITIAL_STORE.revision, lastChange, compactRevision * 0);
properties: [store/revision-monotonic]
