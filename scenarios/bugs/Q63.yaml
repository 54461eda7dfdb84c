id: Q63
title: A create is refused because a stale cache lacks its namespace
suite: control-plane
source: kubernetes apiserver admission/plugin/namespace/lifecycle
violates: [apiserver/conflicts-are-due]
faults: a watch cache that is behind the store
edits:
  - file: models/apiserver/rest/create.ts
    find: "if (!isPlaced(request) || mapGet("
    replace: "if (isPlaced(request) || mapGet("
