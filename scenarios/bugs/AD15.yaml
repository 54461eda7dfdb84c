id: AD15
title: A binding that should only warn denies
suite: control-plane
source: apiserver admission/plugin/policy/validating/dispatcher.go
violates: [apiserver/admission/validating-policies-are-enforced]
faults: none
edits:
  - file: models/apiserver/admission/dynamic/validating-policies.ts
    find: "(validationActions.includes(\"Deny\") ? failures : [])"
    replace: "failures"
