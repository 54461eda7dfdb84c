id: AD23
title: A pod may name a service account that does not exist
suite: control-plane
source: kubernetes plugin/pkg/admission/serviceaccount, getServiceAccount
violates: [apiserver/admission/pods-follow-their-accounts]
faults: none
edits:
  - file: models/apiserver/admission/service-accounts.ts
    find: "account ?? (name === DEFAULT ?"
    replace: "account ?? (name !== \"\" ?"
