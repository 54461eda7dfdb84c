id: AD09
title: The verb bind does not let a user bind a role
suite: control-plane
source: kubernetes pkg/registry/rbac/escalation_check.go, BindingAuthorized
violates: [apiserver/admission/permissions-do-not-escalate]
faults: none
edits:
  - file: models/apiserver/admission/permissions.ts
    find: "if (may(\"bind\", roleRef.kind, roleRef.name)) return null;"
    replace: ""
