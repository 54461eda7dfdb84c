id: AD14
title: A binding whose parameters are missing never denies
suite: control-plane
source: apiserver admission/plugin/policy/generic, CollectParams
violates: [apiserver/admission/validating-policies-are-enforced]
faults: none
edits:
  - file: models/apiserver/admission/dynamic/bindings.ts
    find: "found.length === 0 && parameterNotFoundAction === \"Deny\";"
    replace: "false;"
