id: SEC2
title: The token Secret of a deleted service account stays
suite: control-plane
source: kubernetes pkg/controller/serviceaccount/tokens_controller.go, syncServiceAccount
violates: [workloads/security/tokens-follow-accounts]
faults: none
edits:
  - file: models/controllers/serviceaccount-token/index.ts
    find: 'resource !== "serviceaccounts" || type === "added"'
    replace: 'resource !== "serviceaccounts" || type === "deleted"'
