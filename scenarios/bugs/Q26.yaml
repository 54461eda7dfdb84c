id: Q26
title: Every probe of a running container succeeds
suite: control-plane
source: kubernetes concepts, Pod Lifecycle; a bug made up for this property
violates: [node/probe-answers-are-true]
faults: none
edits:
  - file: models/runtime/containers.ts
    find: 'success: outcome === "success" && !fails'
    replace: "success: true"
