id: J21
title: A CronJob deletes its Jobs without a propagation policy, so their pods stay forever
suite: control-plane
source: kubernetes#71801
violates: [workloads/lifecycle/deletions-leave-no-orphans]
faults: none
edits:
  - file: models/controllers/cronjob/index.ts
    find: '{ propagationPolicy: "Background", ...preconditions }'
    replace: "preconditions"
