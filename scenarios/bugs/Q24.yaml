id: Q24
title: A range of service addresses counts as full once one is taken
suite: control-plane
source: kubernetes pkg/registry/core/service/allocator/bitmap.go, AllocateNext; a bug made up for this property
violates: [apiserver/full-ranges-are-full]
faults: none
edits:
  - file: models/apiserver/allocation/range.ts
    find: "if (used.count >= size) return null;"
    replace: "if (used.count >= 1) return null;"
