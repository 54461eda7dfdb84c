id: FT12
title: An empty watch cache accepts a watch from one version before its list, and the watch misses an event
suite: control-plane
source: kubernetes PR 49992
violates: [apiserver/watches-are-complete]
faults: API server restart
edits:
  - file: models/apiserver/cacher/cache.ts
    find: "if (!cache.dropped) return listRevision;"
    replace: "if (!cache.dropped) return cache.ring.length === cache.ringStart ? listRevision - 1 : listRevision;"
