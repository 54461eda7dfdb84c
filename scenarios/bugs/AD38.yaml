id: AD38
title: A user may ask for the client certificate of an administrator
suite: control-plane
source: kubernetes plugin/pkg/admission/certificates/subjectrestriction
violates: [apiserver/admission/certificates-need-permission]
faults: none
edits:
  - file: models/apiserver/admission/certificates.ts
    find: "if (spec?.signerName !== API_CLIENT_SIGNER) return null;"
    replace: "if (spec?.signerName === API_CLIENT_SIGNER) return null;"
