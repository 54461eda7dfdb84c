id: AD27
title: A pod may state another overhead than its runtime class
suite: control-plane
source: kubernetes plugin/pkg/admission/runtimeclass, validateOverhead
violates: [apiserver/admission/pods-follow-their-runtime-classes]
faults: none
edits:
  - file: models/apiserver/admission/runtime-class.ts
    find: "if (!isSameResources(overhead, chosen?.overhead?.podFixed ?? {}))"
    replace: "if (false)"
