id: K79
title: The garbage collector keeps the dependents of an owner that was created and deleted unobserved
suite: control-plane
source: kubernetes#57503
violates: [workloads/lifecycle/garbage-goes-at-once]
faults: delayed watch that expires
edits:
  - file: models/controllers/garbage-collector/collect.ts
    find: |2
        return nodeOf(turn.state, uid)?.virtual === true ? retry("not observed yet") : DONE;
    replace: |2
        return DONE;
