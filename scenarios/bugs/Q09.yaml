id: Q09
title: A quota refuses the object that would just fill it
suite: control-plane
source: kubernetes apiserver pkg/admission/plugin/resourcequota/controller.go, CheckRequest; a bug made up for this property
violates: [apiserver/admission-refuses-when-due]
faults: a full quota
edits:
  - file: models/apiserver/admission/resource-quota.ts
    find: 'const exceeded = asked.filter((name) => sum(name) > amountOf(name, hard[name]!));'
    replace: 'const exceeded = asked.filter((name) => sum(name) >= amountOf(name, hard[name]!));'
