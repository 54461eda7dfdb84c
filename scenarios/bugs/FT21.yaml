id: FT21
title: "Two pods with the same address share one endpoint in the slices"
suite: network
source: "kubernetes PR 115907"
violates: [network/idle-slices-are-done]
faults: "none; two pods of a service use the network of their node, or one has the address of an earlier one"
edits:
  - file: models/controllers/endpointslice/endpoints.ts
    find: "|${targetRef?.namespace ?? \"\"}|${targetRef?.name ?? \"\"}`"
    replace: "`"
