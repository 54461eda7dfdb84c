id: FT11
title: "The first pod of a group with affinity to itself goes to a node without the topology key"
suite: scheduler
source: "kubernetes PR 91168"
violates: [scheduler/bound-pods-passed-filters, scheduler/filters-are-exact]
faults: "no fault; a node lacks the label that a required pod affinity names as its topology key"
edits:
  - file: models/scheduler/plugins/inter-pod-affinity.ts
    find: |2
          if (tally.topology.domainOf[slot]! < 0) return false;
          all &&= countIn(tally, changes, slot) > 0;
    replace: |2
          all &&= countIn(tally, changes, slot) > 0;
