id: P17
title: A kubelet admits pods that do not tolerate a NoExecute taint
suite: control-plane
source: "kubernetes pkg/kubelet/lifecycle/predicate.go, generalFilter"
violates: [node/admission-follows-the-node]
faults: a taint
edits:
  - file: models/kubelet/admission.ts
    find: 'if (taint.effect !== "NoExecute") continue;'
    replace: 'if (taint.effect !== "PreferNoSchedule") continue;'
