id: AD11
title: A validation of a policy that cannot be evaluated counts as passed
suite: control-plane
source: apiserver admission/plugin/policy/validating, policyDecisionActionForError
violates: [apiserver/admission/validating-policies-are-enforced]
faults: none
edits:
  - file: models/apiserver/admission/dynamic/validating-policies.ts
    find: "if (result.error !== undefined) return failed(result.error);"
    replace: "if (result.error !== undefined) return [];"
