id: L17
title: A claim gets the largest volume that suits it
suite: control-plane
source: component-helpers storage/volume, FindMatchingVolume
violates: [workloads/lifecycle/claims-get-the-best-volume]
faults: none
edits:
  - file: models/controllers/volume-binding/match.ts
    find: "sizeOf(volume) < sizeOf(best)"
    replace: "sizeOf(volume) > sizeOf(best)"
