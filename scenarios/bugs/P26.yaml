id: P26
title: A kubelet writes a status without the UID of its pod
suite: control-plane
source: "kubernetes pkg/util/pod/pod.go, preparePatchBytesForPodStatus"
violates: [node/status-writes-are-due]
faults: none
edits:
  - file: models/kubelet/reports.ts
    find: 'metadata: { uid },'
    replace: 'metadata: {},'
