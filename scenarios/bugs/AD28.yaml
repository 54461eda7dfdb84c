id: AD28
title: A pod does not get the node selector of its runtime class
suite: control-plane
source: kubernetes plugin/pkg/admission/runtimeclass, setScheduling
violates: [apiserver/admission/pods-follow-their-runtime-classes]
faults: none
edits:
  - file: models/apiserver/admission/runtime-class.ts
    find: "{ nodeSelector: { ...nodeSelector, ...spec.nodeSelector } }"
    replace: "{}"
