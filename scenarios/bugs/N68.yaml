id: N68
title: A pod whose containers have never started is never deleted
suite: control-plane
source: kubernetes#22480, kubernetes#24819
violates: [workloads/deleted-objects-go, node/pod-statuses-are-true]
faults: none
edits:
  - file: models/kubelet/status.ts
    find: 'if (isOver && !isTerminalPhase(phase))'
    replace: 'if (isOver && hasAnyStarted(mains) && !isTerminalPhase(phase))'
