id: SEC1
title: An aggregated role keeps the rules of a deleted role
suite: control-plane
source: kubernetes pkg/controller/clusterroleaggregation, the handler of deletions
violates: [workloads/security/roles-are-aggregated]
faults: none
edits:
  - file: models/controllers/clusterrole-aggregation/index.ts
    find: "observe: (turn) => turn.enqueue(ALL),"
    replace: 'observe: (turn, { type }) => (type === "deleted" ? undefined : turn.enqueue(ALL)),'
