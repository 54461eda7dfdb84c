id: P07
title: A probe ignores its initial delay
suite: control-plane
source: "kubernetes core/v1 Probe.initialDelaySeconds"
violates: [node/probes-keep-their-times]
faults: none
edits:
  - file: models/kubelet/probes.ts
    find: '(turn.now + delayUs - sinceNow)'
    replace: '(turn.now - sinceNow)'
