id: J19
title: A drain succeeds while its evicted pods are still on the node
suite: control-plane
source: kubectl pkg/drain/drain.go, waitForDelete; a bug made up for this property
violates: [workloads/kubectl/commands-take-effect]
faults: none
edits:
  - file: models/kubectl/drain.ts
    find: "if (pods.some(({ uid }) => uids.has(uid)))"
    replace: "if (pods.some(({ name }) => uids.has(name)))"
