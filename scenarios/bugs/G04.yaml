id: G04
title: A ReplicationController does not notice changes of its pods
suite: control-plane
source: kubernetes pkg/controller/replication, conversion.go
violates: [workloads/replication-controllers-converge]
faults: none
edits:
  - file: models/controllers/replicaset/observe.ts
    find: "  kind: \"ReplicationController\",\n"
    replace: ""
