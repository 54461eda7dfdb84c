id: AD30
title: A pod is refused although its overhead is that of its class in another notation
suite: control-plane
source: kubernetes plugin/pkg/admission/runtimeclass, validateOverhead
violates: [apiserver/admission/pods-follow-their-runtime-classes]
faults: none
edits:
  - file: models/apiserver/admission/runtime-class.ts
    find: "compareQuantities(one[name]!, two[name]) === 0"
    replace: "one[name] === two[name]"
