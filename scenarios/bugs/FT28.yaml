id: FT28
title: "A ReplicaSet that is quickly created again under its name inherits the expectations of the deleted one"
suite: control-plane
source: "kubernetes PR 82572 (issue 69376)"
violates: [workloads/apps/idle-replicasets-are-done]
faults: none; a ReplicaSet is replaced while its controller creates pods
edits:
  - file: models/controllers/replicaset/observe.ts
    find: "expectations: forgetExpectations(turn.state.expectations, key),"
    replace: "expectations: turn.state.expectations,"
