id: AD07
title: A user may bind any role
suite: control-plane
source: kubernetes pkg/registry/rbac/rolebinding/policybased, Create
violates: [apiserver/admission/permissions-do-not-escalate]
faults: none
edits:
  - file: models/apiserver/admission/permissions.ts
    find: "refuse(escalationOf(context, user, namespace, rules));"
    replace: "null;"
