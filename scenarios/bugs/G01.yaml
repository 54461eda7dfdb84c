id: G01
title: The garbage collector does not watch a kind that is defined after its start
suite: control-plane
source: kubernetes pkg/controller/garbagecollector, resyncMonitors
violates: [workloads/dangling-dependents-go]
faults: none
edits:
  - file: models/controllers/discovery/index.ts
    find: "else define(turn, object as Definition);"
    replace: "else if (!turn.view(\"pods\").synced) define(turn, object as Definition);"
