# Published: kubernetes#113139, PR 113270: claims were created only together with their pod, so that a pending pod whose claim had gone stayed pending for ever.
id: X404
title: A StatefulSet does not create the missing claim of a pending pod
suite: control-plane
source: "kubernetes#113139, PR 113270"
violates: [workloads/apps/statefulset-changes-are-justified, workloads/statefulsets-converge]
faults: the deletion of the claim of a pending pod
edits:
  - file: models/controllers/statefulset/plan.ts
    find: "    createMissingClaims(planner, pod);\n"
    replace: ""
