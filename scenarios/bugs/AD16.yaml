id: AD16
title: A mutation that cannot be evaluated is skipped, whatever its failure policy
suite: control-plane
source: apiserver admission/plugin/policy/mutating/dispatcher.go
violates: [apiserver/admission/mutating-policies-are-applied]
faults: none
edits:
  - file: models/apiserver/admission/dynamic/mutating-policies.ts
    find: "      deny(patched.error);\n"
    replace: ""
