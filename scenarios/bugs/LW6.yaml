id: LW6
title: After a snapshot, watchers stall until their clients open them again
suite: store
source: ours
violates: [store/waiting-work-is-scheduled]
faults: a member with a watcher falls behind, and gets a snapshot
edits:
  - file: models/store/watchers.ts
    find: |
        watcher.nextRevision = Math.max(watcher.nextRevision, before.revision + 1);
        }
        armSync(turn);
    replace: |
        watcher.nextRevision = Math.max(watcher.nextRevision, before.revision + 1);
        }
