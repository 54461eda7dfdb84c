id: K46
title: Finished pods keep their endpoints
suite: control-plane
source: kubernetes#109414
violates: [workloads/endpoints-follow-pods, network/slice-writes-match-the-view]
faults: none
edits:
  - file: models/controllers/endpointslice/endpoints.ts
    find: |2
        if (isPodTerminal(pod)) return false;
    replace: ""
