id: PN4
title: A removed container is back after a restart of its runtime
suite: control-plane
source: "containerd internal/cri/server/container_remove.go"
violates: [node/runtimes-keep-their-records]
faults: restart of a runtime
edits:
  - file: models/runtime/containers.ts
    find: 'turn.persist({ kind: "containerRemoved", id: containerId }, true);'
    replace: ''
