id: AD03
title: A rule with resource names allows every create
suite: control-plane
source: kubernetes pkg/apis/rbac/v1/evaluation_helpers.go, ResourceNameMatches
violates: [apiserver/admission/requests-are-authorized]
faults: none
edits:
  - file: models/apiserver/authorization/rules.ts
    find: "(names.length === 0 || names.includes(name))"
    replace: "(names.length === 0 || name === \"\" || names.includes(name))"
