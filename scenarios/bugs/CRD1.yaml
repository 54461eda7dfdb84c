id: CRD1
title: A deleted definition goes as soon as its objects are marked as deleted
suite: control-plane
source: apiextensions-apiserver pkg/controller/finalizer, deleteInstances
violates: [apiserver/definitions-outlive-their-objects]
faults: none
edits:
  - file: models/apiserver/definitions.ts
    find: "objects.size === 0"
    replace: "mapEntries(objects).every(([, object]) => isDeleting(object))"
