id: AD21
title: An update of the status of a custom resource is not checked by its rules
suite: control-plane
source: apiextensions-apiserver registry/customresource/status_strategy.go, ValidateUpdate
violates: [apiserver/admission/validation-rules-are-enforced]
faults: none
edits:
  - file: models/apiserver/kinds/custom/strategy.ts
    find: "this.#scale?.statusReplicasPath, errors);\n    return this.#withListsAndRules(object, old, errors);"
    replace: "this.#scale?.statusReplicasPath, errors);\n    return errors;"
