id: G05
title: Endpoints do not follow changes of pods
suite: control-plane
source: kubernetes pkg/controller/endpoint, onPodUpdate
violates: [workloads/endpoints-objects-follow-pods]
faults: none
edits:
  - file: models/controllers/endpoints/index.ts
    find: "if (event.resource === \"pods\") podChanged(turn, event);"
    replace: "if (event.resource === \"pods\") void podChanged;"
