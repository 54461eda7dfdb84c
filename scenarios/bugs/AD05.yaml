id: AD05
title: The update of a role may grant more than its user holds
suite: control-plane
source: kubernetes pkg/registry/rbac/role/policybased, Update
violates: [apiserver/admission/permissions-do-not-escalate]
faults: none
edits:
  - file: models/apiserver/admission/permissions.ts
    find: "if (old !== null && deepEqual(withoutCollectorFields(object), withoutCollectorFields(old))) return null;"
    replace: "if (old !== null) return null;"
