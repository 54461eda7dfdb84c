id: L01
title: A node that renews its lease becomes Unknown, because only its status counts
suite: control-plane
source: kubernetes pkg/controller/nodelifecycle, tryUpdateNodeHealth
violates: [workloads/lifecycle/silent-nodes-become-unknown]
faults: none
edits:
  - file: models/controllers/node-lifecycle/health.ts
    find: |2
        if (known !== undefined && known.renewTime < renewTime) probedAt = turn.now;
    replace: ""
