id: AD42
title: A pod keeps a toleration that one of its runtime class includes
suite: control-plane
source: kubernetes pkg/util/tolerations, MergeTolerations
violates: [apiserver/admission/pods-follow-their-runtime-classes]
faults: none
edits:
  - file: models/apiserver/admission/runtime-class.ts
    find: "![...kept, ...later].some("
    replace: "!kept.some("
