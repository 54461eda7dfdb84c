id: P09
title: A success does not reset the count of failed probes
suite: control-plane
source: "kubernetes core/v1 Probe.failureThreshold: consecutive failures"
violates: [node/container-statuses-are-true, node/stops-have-a-reason]
faults: probes that fail for a while
edits:
  - file: models/kubelet/probes.ts
    find: 'after.run = one.last === after.last ? one.run + 1 : 1;'
    replace: 'after.run = one.run + 1;'
