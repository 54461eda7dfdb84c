id: AD22
title: A new rule of a custom resource refuses updates that leave its value as it is
suite: control-plane
source: apiextensions-apiserver apiserver/schema/cel/validation.go, ratcheting
violates: [apiserver/admission/validation-rules-are-enforced]
faults: none
edits:
  - file: models/apiserver/kinds/custom/strategy.ts
    find: "old === null ? undefined : json(old));\n    if (result"
    replace: "old === null ? undefined : json(old), { ratchets: false });\n    if (result"
