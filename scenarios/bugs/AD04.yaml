id: AD04
title: A binding to a group grants nothing
suite: control-plane
source: kubernetes pkg/registry/rbac/validation, appliesToUser
violates: [apiserver/admission/requests-are-authorized]
faults: none
edits:
  - file: models/apiserver/authorization/authorizer.ts
    find: "if (kind === \"Group\") return groups.includes(name);"
    replace: "if (kind === \"Group\") return false;"
