id: P08
title: A liveness probe runs before the startup probe has passed
suite: control-plane
source: "kubernetes concepts, Liveness, Readiness, and Startup Probes"
violates: [node/probes-keep-their-times]
faults: none
edits:
  - file: models/kubelet/probes.ts
    find: 'return probe === "startup" && result !== "success";'
    replace: 'return probe === "startup" && result === "failure";'
