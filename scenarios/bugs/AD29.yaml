id: AD29
title: The merge of tolerations drops one for another effect
suite: control-plane
source: kubernetes pkg/util/tolerations, isSuperset
violates: [apiserver/admission/pods-follow-their-runtime-classes]
faults: none
edits:
  - file: models/apiserver/admission/runtime-class.ts
    find: "  if (effect && effect !== narrow.effect) return false;\n"
    replace: ""
