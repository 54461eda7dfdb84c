id: AD24
title: A pod that opts out gets the token of an account that opts in
suite: control-plane
source: kubernetes plugin/pkg/admission/serviceaccount, shouldAutomount
violates: [apiserver/admission/pods-follow-their-accounts]
faults: none
edits:
  - file: models/apiserver/admission/service-accounts.ts
    find: "pod.spec.automountServiceAccountToken ?? account.automountServiceAccountToken ?? true"
    replace: "account.automountServiceAccountToken ?? pod.spec.automountServiceAccountToken ?? true"
