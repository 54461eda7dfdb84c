id: PN2
title: A pod starts before its volume is attached
suite: control-plane
source: "kubernetes pkg/kubelet/kubelet.go, SyncPod: WaitForAttachAndMount"
violates: [node/pods-wait-for-their-volumes]
faults: none
edits:
  - file: models/kubelet/volumes.ts
    find: 'status?.attached !== true || '
    replace: ''
