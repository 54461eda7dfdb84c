id: N64
title: Topology spread counts pods that are being deleted
suite: scheduler
source: kubernetes#87621
violates: [scheduler/scores-are-exact, scheduler/filters-are-exact, scheduler/decisions-are-the-naive-ones]
faults: none
edits:
  - file: models/scheduler/framework/tallies.ts
    find: 'if (livingOnly && isTerminating(pod.pod)) return false;'
    replace: ''
