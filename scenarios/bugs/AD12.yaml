id: AD12
title: A policy does not see an update that removes the label that it selects
suite: control-plane
source: apiserver admission/plugin/webhook/predicates/object, MatchObjectSelector
violates: [apiserver/admission/validating-policies-are-enforced]
faults: none
edits:
  - file: models/apiserver/admission/dynamic/matching.ts
    find: "[change.object, change.old].some("
    replace: "[change.object].some("
