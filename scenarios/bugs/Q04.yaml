id: Q04
title: A watch begins at a version whose next event the ring has dropped
suite: control-plane
source: kubernetes apiserver storage/cacher/watch_cache.go, getAllEventsSinceLocked; a bug made up for this property
violates: [apiserver/watches-are-complete, apiserver/informers-go-forward]
faults: a small watch cache, a broken watch
edits:
  - file: models/apiserver/cacher/watches.ts
    find: 'if (version !== 0 && version < oldest && request.sendInitialEvents !== true) {'
    replace: 'if (version !== 0 && version < listRevision && request.sendInitialEvents !== true) {'
