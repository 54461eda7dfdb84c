id: FT27
title: "A pod refused by cordoned nodes is not tried again when it gets the toleration"
suite: scheduler
source: "kubernetes PR 127427"
violates: [scheduler/helpful-events-requeue]
faults: "none; a pod that waits for cordoned nodes gets the toleration"
edits:
  - file: models/scheduler/hints/nodes.ts
    find: "  {\n    plugin: \"NodeUnschedulable\",\n    resource: \"unscheduledPod\",\n    actions: [\"updateToleration\"],\n    hint: toleratesCordon,\n  },\n"
    replace: ""
