id: N66
title: A status that failed to be written is never written again
suite: control-plane
source: kubernetes#17980
violates: [workloads/replicasets-converge, node/statuses-reach-the-api, workloads/deleted-objects-go, node/status-writes-are-due]
faults: lost answers
properties: [node/statuses-reach-the-api]
edits:
  - file: models/kubelet/reports.ts
    find: |2
        turn.note(note.statusUnwritten);
        checkLater(turn, uid);
    replace: |2
        turn.note(note.statusUnwritten);
