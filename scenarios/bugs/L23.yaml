id: L23
title: An operator restarts an instance while another one is not ready
suite: control-plane
source: models/controllers/README.md, An operator of databases
violates: [workloads/lifecycle/operator-steps-are-justified]
faults: none
edits:
  - file: models/controllers/database-operator/plan.ts
    find: |2
          if (some.some(([other]) => other !== ordinal && !isPodReady(pods.get(other)!))) return WAIT;
    replace: ""
