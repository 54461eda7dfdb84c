id: AD26
title: A pod is refused because a stale cache lacks its service account
suite: control-plane
source: kubernetes plugin/pkg/admission/serviceaccount, getServiceAccount
violates: [apiserver/admission/pods-follow-their-accounts]
faults: clog
edits:
  - file: models/apiserver/rest/lookups.ts
    find: "    ...read(\"serviceaccounts\", request.namespace, serviceAccountName),\n"
    replace: ""
