id: AD06
title: A user who holds a permission for one name may grant it for all
suite: control-plane
source: component-helpers auth/rbac/validation, ruleCovers
violates: [apiserver/admission/permissions-do-not-escalate]
faults: none
edits:
  - file: models/apiserver/authorization/escalation.ts
    find: "!rules.some((rule) => ruleAllows(rule, access))"
    replace: "!rules.some((rule) => ruleAllows({ ...rule, resourceNames: [] }, access))"
