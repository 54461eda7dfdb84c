id: AD32
title: A pod may state another preemption policy than its class
suite: control-plane
source: kubernetes plugin/pkg/admission/priority, admitPod
violates: [apiserver/admission/preemption-policies-follow-classes]
faults: none
edits:
  - file: models/apiserver/admission/priority.ts
    find: "if (!given || given === due) return null;"
    replace: "if (given !== \"Never\" || given === due) return null;"
