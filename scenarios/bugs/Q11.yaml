id: Q11
title: Any priority class counts as the default one
suite: control-plane
source: kubernetes plugin/pkg/admission/priority/admission.go, getDefaultPriorityClass; a bug made up for this property
violates: [apiserver/admission-sets-defaults]
faults: none
edits:
  - file: models/apiserver/admission/priority.ts
    find: 'if (one.globalDefault === true && (lowest === null || one.value < lowest.value)) lowest = one;'
    replace: 'if (one.value < 1_000_000_000 && (lowest === null || one.value < lowest.value)) lowest = one;'
