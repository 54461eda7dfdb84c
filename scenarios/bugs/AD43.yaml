id: AD43
title: A node has no permissions without a binding
suite: control-plane
source: kubernetes plugin/pkg/auth/authorizer/node
violates: [apiserver/admission/requests-are-authorized]
faults: none
edits:
  - file: models/apiserver/authorization/authorizer.ts
    find: "  if (nodeRules(objects, user).some(allows)) return { allowed: true, reason: \"\" };\n"
    replace: ""
