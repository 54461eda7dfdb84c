id: Q20
title: A watch expires as soon as the cache has dropped any event
suite: control-plane
source: kubernetes apiserver storage/cacher/watch_cache.go, getAllEventsSinceLocked; a bug made up for this property
violates: [apiserver/watches-are-complete]
faults: a small watch cache, a broken watch
edits:
  - file: models/apiserver/cacher/cache.ts
    find: "return at(cache.ring, cache.ringStart)!.revision - 1;"
    replace: "return at(cache.ring, cache.ring.length - 1)!.revision + 1;"
