id: AD25
title: An init container may use a Secret that its account does not list
suite: control-plane
source: kubernetes plugin/pkg/admission/serviceaccount, limitSecretReferences
violates: [apiserver/admission/pods-follow-their-accounts]
faults: none
edits:
  - file: models/apiserver/admission/service-accounts.ts
    find: "    ...(spec.initContainers ?? []).flatMap((container) => ofContainer(\"init container\", container)),\n"
    replace: ""
