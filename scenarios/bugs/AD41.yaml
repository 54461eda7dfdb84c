id: AD41
title: A validating policy never gets its status
suite: control-plane
source: kubernetes pkg/controller/validatingadmissionpolicystatus
violates: [apiserver/policies-are-type-checked]
faults: none
edits:
  - file: models/apiserver/admission/dynamic/type-checking.ts
    find: "if (generation === undefined ||"
    replace: "if (generation !== undefined ||"
