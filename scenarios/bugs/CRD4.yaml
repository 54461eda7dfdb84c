id: CRD4
title: An update of a custom resource is refused for a value that it leaves unchanged
suite: control-plane
source: kubernetes tasks, CustomResourceDefinitions, Validation ratcheting
violates: [apiserver/admission/schemas-are-ratcheted]
faults: none
edits:
  - file: models/apiserver/kinds/custom/validate.ts
    find: "if (old === undefined || !deepEqual(value, old)) validateValue"
    replace: "validateValue"
