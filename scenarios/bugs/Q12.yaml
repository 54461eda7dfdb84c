id: Q12
title: A claim that asks for no class gets the default one
suite: control-plane
source: kubernetes plugin/pkg/admission/storage/storageclass/setdefault/admission.go, Admit; a bug made up for this property
violates: [apiserver/admission-sets-defaults, apiserver/admission-refuses-when-due]
faults: none
edits:
  - file: models/apiserver/admission/storage.ts
    find: 'if (hasClass(claim)) return object;'
    replace: 'if (hasClass(claim) && claim.spec.storageClassName !== "") return object;'
