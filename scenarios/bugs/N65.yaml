id: N65
title: A pod is not tried again when the taint that kept it away is removed
suite: scheduler
source: kubernetes#109437
violates: [scheduler/helpful-events-requeue, scheduler/waiting-pods-fit-nowhere]
faults: none
edits:
  - file: models/scheduler/hints/nodes.ts
    find: "const wasUntolerated = old === null || hasUntoleratedTaint((old as Node).spec?.taints, tolerations);"
    replace: "const wasUntolerated = old === null;"
