id: P27
title: A node releases the volumes of a pod that is still stopping
suite: control-plane
source: "kubernetes pkg/kubelet/volumemanager/populator, findAndRemoveDeletedPods"
violates: [node/volumes-in-use-are-true]
faults: none
edits:
  - file: models/kubelet/volumes.ts
    find: 'if (phase !== "terminated") claims'
    replace: 'if (phase === "sync") claims'
