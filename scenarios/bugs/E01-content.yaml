id: E01-content
title: The backend saves an applied index that is ahead of its content, as other members see it
suite: store
source: etcd#13766
violates: [store/same-content]
faults: crash at a commit of the backend
properties: [store/same-content]
edits:
  - file: models/store/backend.ts
    find: |2
        const { consistentIndex } = content;
    replace: |2
        const { log } = turn.state.raft;
        const consistentIndex = log.prevIndex + log.entries.length;
