id: P11
title: Sidecars get SIGTERM together with the main containers
suite: control-plane
source: "kubernetes concepts, Pod Lifecycle: Pod shutdown and sidecar containers"
violates: [node/stops-keep-to-the-grace-period]
faults: none
edits:
  - file: models/kubelet/stop.ts
    find: 'if (others.length > 0) return others;'
    replace: 'if (others.length > 0) return running;'
