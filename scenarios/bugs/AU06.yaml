id: AU06
title: A kubelet ignores the changes of a pod that it is terminating
suite: control-plane
source: kubernetes pkg/kubelet/pod_workers.go, UpdatePod, calculateEffectiveGracePeriod
violates: [node/stops-are-not-late]
faults: none
edits:
  - file: models/kubelet/workers.ts
    find: 'const worker = turn.keep({ ...known, pod });'
    replace: 'const worker = turn.keep(known.phase === "terminating" ? known : { ...known, pod });'
