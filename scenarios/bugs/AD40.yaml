id: AD40
title: A VolumeAttributesClass stays after the last volume or claim that names it has gone
suite: control-plane
source: kubernetes pkg/controller/volume/vacprotection, pvDeleted and pvcDeleted
violates: [workloads/lifecycle/attributes-classes-are-protected]
faults: none
edits:
  - file: models/controllers/attributes-class-protection/index.ts
    find: "  observe(turn) {\n"
    replace: "  observe(turn, { type }) {\n    if (type === \"deleted\") return;\n"
