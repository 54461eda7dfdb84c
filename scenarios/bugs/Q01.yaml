id: Q01
title: A list of the latest version comes from a cache that is behind
suite: control-plane
source: kubernetes api-concepts, Semantics for get and list; a bug made up for this property
violates: [apiserver/reads-are-fresh-and-complete]
faults: stale API server
edits:
  - file: models/apiserver/rest/start-read.ts
    find: 'return awaitFresh(turn, flight, response.revision, true);'
    replace: 'return awaitFresh(turn, flight, 0, true);'
