id: AD17
title: A policy applies only its first mutation
suite: control-plane
source: apiserver admission/plugin/policy/mutating/dispatcher.go
violates: [apiserver/admission/mutating-policies-are-applied]
faults: none
edits:
  - file: models/apiserver/admission/dynamic/mutating-policies.ts
    find: "(policy.spec.mutations ?? [])) {"
    replace: "(policy.spec.mutations ?? []).slice(0, 1)) {"
