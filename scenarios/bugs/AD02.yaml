id: AD02
title: A rule for a resource also allows its subresources
suite: control-plane
source: kubernetes pkg/apis/rbac/v1/evaluation_helpers.go, ResourceMatches
violates: [apiserver/admission/requests-are-authorized]
faults: none
edits:
  - file: models/apiserver/authorization/rules.ts
    find: "if (subresource === \"\") return hasOrAll(resources, resource);"
    replace: "if (hasOrAll(resources, resource)) return true;"
