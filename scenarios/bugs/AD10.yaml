id: AD10
title: A user may bind a policy to parameters that they cannot read
suite: control-plane
source: kubernetes pkg/registry/admissionregistration/validatingadmissionpolicybinding/authz.go
violates: [apiserver/admission/parameters-need-read-access]
faults: none
edits:
  - file: models/apiserver/admission/dynamic/param-access.ts
    find: "if (isSame || (paramKind ?? paramRef) === undefined) return null;"
    replace: "if (isSame || paramKind === undefined) return null;"
