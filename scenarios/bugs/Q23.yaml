id: Q23
title: A pod may request more of a resource than its limit
suite: control-plane
source: kubernetes pkg/apis/core/validation, ValidateContainerResourceRequirements; a bug made up for this property
violates: [apiserver/dry-runs-follow-the-rules]
faults: none
properties: [apiserver/dry-runs-follow-the-rules]
edits:
  - file: models/apiserver/kinds/containers.ts
    find: "else if (compareQuantities(request, limit) > 0)"
    replace: "else if (isExtended && compareQuantities(request, limit) > 0)"
