id: Q03
title: A pod that enters the selector of a watch is reported as modified
suite: control-plane
source: kubernetes apiserver storage/cacher/cache_watcher.go, convertToWatchEvent; a bug made up for this property
violates: [apiserver/watches-are-complete]
faults: none
edits:
  - file: models/apiserver/cacher/matching.ts
    find: 'if (passesNow) return passed ? "MODIFIED" : "ADDED";'
    replace: 'if (passesNow) return event.old !== null ? "MODIFIED" : "ADDED";'
