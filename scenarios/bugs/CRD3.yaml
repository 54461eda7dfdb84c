id: CRD3
title: A definition gets a kind that another of its group has
suite: control-plane
source: apiextensions-apiserver pkg/controller/status/naming_controller.go
violates: [apiserver/admission/definitions-get-free-names]
faults: none
edits:
  - file: models/apiserver/kinds/custom/names.ts
    find: "field === \"kind\" || field === \"listKind\" ? kinds : resources"
    replace: "resources"
