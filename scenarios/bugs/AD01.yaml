id: AD01
title: The bindings of one namespace grant access to all others
suite: control-plane
source: kubernetes pkg/registry/rbac/validation, VisitRulesFor
violates: [apiserver/admission/requests-are-authorized]
faults: none
edits:
  - file: models/apiserver/authorization/authorizer.ts
    find: "objects.list(ROLE_BINDINGS, namespace);"
    replace: "objects.list(ROLE_BINDINGS, \"\");"
