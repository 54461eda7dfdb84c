id: FT32
title: "A pod stays Running while its init containers run again after a reboot"
suite: control-plane
source: "kubernetes PR 126653 (issue 126650)"
violates: [node/pod-statuses-are-true]
faults: reboot of the node
edits:
  - file: models/kubelet/phase.ts
    find: "if (init.pending > 0 || (init.pendingSidecars > 0 && !hasInitialized) || main.waiting > 0)"
    replace: "if ((init.pending + init.pendingSidecars > 0 && !hasInitialized) || main.waiting > 0)"
