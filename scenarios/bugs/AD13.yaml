id: AD13
title: A match condition that cannot be evaluated skips its policy
suite: control-plane
source: apiserver admission/plugin/webhook/matchconditions, Match
violates: [apiserver/admission/validating-policies-are-enforced]
faults: none
edits:
  - file: models/apiserver/admission/dynamic/evaluation.ts
    find: "if (failurePolicy === \"Ignore\") return false;"
    replace: "if (failurePolicy !== undefined) return false;"
