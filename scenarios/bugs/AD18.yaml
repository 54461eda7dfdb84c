id: AD18
title: A policy mutates an object although its match condition is false
suite: control-plane
source: apiserver admission/plugin/policy/mutating/dispatcher.go
violates: [apiserver/admission/mutating-policies-are-applied]
faults: none
edits:
  - file: models/apiserver/admission/dynamic/mutating-policies.ts
    find: "if (applies !== true) continue;"
    replace: "if (typeof applies === \"string\") continue;"
