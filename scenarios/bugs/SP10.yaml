id: SP10
title: Watchers are told of progress although they have not asked
suite: store
source: etcd, rpc.proto, WatchCreateRequest.progress_notify
violates: [store/watch-progress-on-request]
faults: none
edits:
  - file: models/store/watchers.ts
    find: "if (watcher.create.progressNotify) notifyProgress"
    replace: "notifyProgress"
