id: AD36
title: A user who may approve certificate requests may also sign them
suite: control-plane
source: kubernetes plugin/pkg/admission/certificates/signing
violates: [apiserver/admission/certificates-need-permission]
faults: none
edits:
  - file: models/apiserver/admission/certificates.ts
    find: "signerRefusal(context, request, \"sign\", old as SigningRequest)"
    replace: "signerRefusal(context, request, \"approve\", old as SigningRequest)"
