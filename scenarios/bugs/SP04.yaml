id: SP04
title: A call to move leadership succeeds whoever leads next
suite: store
source: etcd, EtcdServer.MoveLeader
violates: [store/leader-moves]
faults: pause
edits:
  - file: models/store/calls.ts
    find: "if (transferee !== raft.leaderId) continue;"
    replace: "if (transferee === null) continue;"
