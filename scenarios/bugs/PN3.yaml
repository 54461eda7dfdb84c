id: PN3
title: A node reports a change of its volumes only with its next heartbeat
suite: control-plane
source: "kubernetes pkg/kubelet/kubelet_node_status.go, nodeStatusHasChanged"
violates: [node/volumes-in-use-are-true]
faults: none
edits:
  - file: models/kubelet/node.ts
    find: 'status.volumesInUse !== undefined && !deepEqual(known.volumesInUse, status.volumesInUse)'
    replace: 'false'
