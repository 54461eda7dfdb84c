id: FT02
title: A DaemonSet does not replace a pod in the phase Succeeded
suite: control-plane
source: kubernetes#117018, PR 117073
violates: [workloads/apps/idle-daemonsets-are-done]
faults: a daemon pod whose program ends
edits:
  - file: models/controllers/daemonset/plan.ts
    find: |2
          else if (pod.status?.phase === "Succeeded") doomed.push(pod);
          else running.push(pod);
    replace: |2
          else running.push(pod);
