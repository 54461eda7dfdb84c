id: P29
title: A restarted kubelet reports the containers of an unready pod as ready
suite: control-plane
source: "kubernetes pkg/kubelet/prober/prober_manager.go, setReadyStateOnKubeletRestart"
violates: [node/readiness-outlives-the-kubelet]
faults: a restart of the kubelet
edits:
  - file: models/kubelet/probes.ts
    find: 'probe === "readiness" && !isPodReady(pod)'
    replace: 'probe === "readiness" && pod.status === undefined'
