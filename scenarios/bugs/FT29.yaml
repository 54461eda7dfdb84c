id: FT29
title: "A volume with a beta zone label fits no node that has only the GA label"
suite: scheduler
source: "kubernetes PR 118923 (issue 114996)"
violates: [scheduler/decisions-are-the-naive-ones, scheduler/preempts-when-allowed]
faults: none
edits:
  - file: models/scheduler/plugins/volume-zone.ts
    find: "labelIn(metadata.labels, key) ?? labelIn(metadata.labels, newerLabel(key));"
    replace: "labelIn(metadata.labels, key);"
