id: S07
title: A claim gets the first volume that suits it, instead of the smallest
suite: scheduler
source: kubernetes component-helpers storage/volume/pv_helpers.go, FindMatchingVolume
violates: [scheduler/smallest-volumes-are-chosen]
faults: none
edits:
  - file: models/scheduler/plugins/volume-match.ts
    find: 'best !== null && bestSize <= size'
    replace: 'best !== null'
