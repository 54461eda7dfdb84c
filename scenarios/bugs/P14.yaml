id: P14
title: A runtime kills a container after half of its grace period
suite: control-plane
source: "kubernetes cri-api, StopContainer"
violates: [node/kills-wait-for-the-grace-period]
faults: a program that ignores SIGTERM
edits:
  - file: models/runtime/containers.ts
    find: 'dueAfter(turn.now, request.graceUs)'
    replace: 'dueAfter(turn.now, Math.floor(request.graceUs / 2))'
