id: P18
title: A kubelet refuses a critical pod instead of preempting others
suite: control-plane
source: "kubernetes pkg/kubelet/preemption/preemption.go, HandleAdmissionFailure"
violates: [node/preemptions-are-needed]
faults: none
edits:
  - file: models/kubelet/admission.ts
    find: 'isCritical(pod) ? [] : shortagesOf(turn, pod);'
    replace: 'shortagesOf(turn, pod);'
