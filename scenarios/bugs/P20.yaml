id: P20
title: Memory pressure ends without its transition period
suite: control-plane
source: "kubernetes concepts, Node-pressure Eviction: node condition oscillation"
violates: [node/node-conditions-are-true]
faults: memory pressure
edits:
  - file: models/kubelet/eviction.ts
    find: 'turn.now - pressureNow >= turn.config.pressureTransitionUs'
    replace: 'turn.now >= pressureNow'
