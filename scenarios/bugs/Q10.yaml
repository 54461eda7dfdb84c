id: Q10
title: A limit range admits a limit above its maximum
suite: control-plane
source: kubernetes plugin/pkg/admission/limitranger/admission.go, maxConstraint; a bug made up for this property
violates: [apiserver/admission-refuses-when-due, apiserver/limits-hold]
faults: none
edits:
  - file: models/apiserver/admission/limit-ranger.ts
    find: 'if (limit !== undefined && compareQuantities(limit, most) > 0)'
    replace: 'if (limit !== undefined && request === undefined && compareQuantities(limit, most) > 0)'
