id: P15
title: A container is ready after one passed probe, whatever its success threshold
suite: control-plane
source: "kubernetes core/v1 Probe.successThreshold"
violates: [node/container-statuses-are-true]
faults: none
edits:
  - file: models/kubelet/probes.ts
    find: '(success ? successThreshold : failureThreshold)'
    replace: '(success ? 1 : failureThreshold)'
