id: AD39
title: A VolumeAttributesClass goes although the status of a claim names it
suite: control-plane
source: kubernetes pkg/controller/volume/vacprotection, isBeingUsed
violates: [workloads/lifecycle/attributes-classes-are-protected]
faults: none
edits:
  - file: models/controllers/attributes-class-protection/index.ts
    find: "attributesClassesOf(user).includes(name)"
    replace: "attributesClassesOf(user)[0] === name"
