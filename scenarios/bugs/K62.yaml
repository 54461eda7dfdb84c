id: K62
title: A controller manager continues after it has lost its lease
suite: control-plane
source: kubernetes#23731
violates: [workloads/one-acting-leader, apiserver/only-leaders-write]
faults: error, conflict
edits:
  - file: models/controllers/manager.ts
    find: |2
        if (turn.election.change === "lost") return exit(turn);
    replace: |2
