id: AD20
title: The rules of a custom resource see the new object as the old one
suite: control-plane
source: apiextensions-apiserver apiserver/schema/cel/validation.go
violates: [apiserver/admission/validation-rules-are-enforced]
faults: none
edits:
  - file: models/apiserver/kinds/custom/strategy.ts
    find: "rules.validate(this.#schema, json(object), old === null ? undefined : json(old));"
    replace: "rules.validate(this.#schema, json(object), old === null ? undefined : json(object));"
