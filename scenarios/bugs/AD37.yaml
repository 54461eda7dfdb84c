id: AD37
title: A certificate request may name another user as its requester
suite: control-plane
source: kubernetes pkg/registry/certificates/certificates, PrepareForCreate
violates: [apiserver/admission/certificates-need-permission]
faults: none
edits:
  - file: models/apiserver/admission/certificates.ts
    find: "{ ...spec, ...userInfoOf(context.user, request) }"
    replace: "{ ...userInfoOf(context.user, request), ...spec }"
