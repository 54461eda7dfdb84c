id: L15
title: The other objects of a namespace are deleted while its pods still run
suite: control-plane
source: KEP-5080, Ordered Namespace Deletion; kubernetes pkg/controller/namespace/deletion, deleteAllContent
violates: [workloads/lifecycle/namespaces-empty-in-order]
faults: none
edits:
  - file: models/controllers/namespace/index.ts
    find: "if (resource === \"pods\" && items.length > 0) {"
    replace: "if (resource === \"pods\" && items.length < 0) {"
