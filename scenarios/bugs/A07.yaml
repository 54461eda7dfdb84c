id: A07
title: A StatefulSet deletes the claims of removed pods although its policy retains them
suite: control-plane
source: kubernetes pkg/controller/statefulset/stateful_set_utils.go, updateClaimOwnerRefForSetAndPod
violates: [workloads/apps/statefulset-changes-are-justified]
faults: none
edits:
  - file: models/controllers/statefulset/retention.ts
    find: 'if (whenScaled === "Delete" && !isInRange(set, pod))'
    replace: 'if (whenScaled !== undefined && !isInRange(set, pod))'
