id: AD19
title: A rule of a custom resource that cannot be evaluated counts as passed
suite: control-plane
source: apiextensions-apiserver apiserver/schema/cel/validation.go
violates: [apiserver/admission/validation-rules-are-enforced]
faults: none
edits:
  - file: models/apiserver/kinds/custom/strategy.ts
    find: "return found.concat(result.errors);"
    replace: "return found.concat(result.errors.filter(({ message }) => !message.includes(\"evaluating rule\")));"
