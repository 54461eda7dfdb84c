id: P28
title: A runtime sends no event when a container exits
suite: control-plane
source: "KEP-3386, Evented PLEG"
violates: [node/runtimes-report-every-end]
faults: exit of a container
edits:
  - file: models/runtime/containers.ts
    find: 'if (!answerStops(turn, container, true)) turn.event(container.podUid);'
    replace: 'answerStops(turn, container, true);'
