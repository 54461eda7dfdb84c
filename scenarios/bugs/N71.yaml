id: N71
title: A container counts as started before its startup probe has run
suite: control-plane
source: kubernetes pkg/kubelet/prober/worker.go, newWorker; a bug made up for this rule
violates: [node/startup-probes-decide, node/container-statuses-are-true]
faults: none
edits:
  - file: models/kubelet/probes.ts
    find: 'startup: "unknown",'
    replace: 'startup: "success",'
