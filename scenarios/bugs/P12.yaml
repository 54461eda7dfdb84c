id: P12
title: A container that fails its probe gets the pod's grace period instead of the probe's
suite: control-plane
source: "kubernetes core/v1 Probe.terminationGracePeriodSeconds"
violates: [node/stops-keep-to-the-grace-period]
faults: a program that hangs
edits:
  - file: models/kubelet/stop.ts
    find: 'probeGrace(kill) ?? graceOf(worker)'
    replace: 'graceOf(worker)'
