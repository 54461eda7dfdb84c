id: ST1
title: In a cluster's store, the shorter of two logs that end in the same term counts as up-to-date
suite: control-plane
source: Raft paper 5.4.1
violates: [apiserver/acknowledged-changes-survive, store/leader-completeness]
faults: partition, crash
edits:
  - file: models/raft/log.ts
    find: |
        return lastLogIndex >= lastIndex(log);
    replace: |
        return lastLogIndex >= 0;
