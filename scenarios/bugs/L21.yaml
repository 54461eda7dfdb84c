id: L21
title: A disk is detached from a node that may still have it mounted, without the wait
suite: control-plane
source: kubernetes pkg/controller/volume/attachdetach/reconciler, reconcile
violates: [workloads/lifecycle/attachments-follow-pods]
faults: a node is lost
edits:
  - file: models/controllers/attach-detach/index.ts
    find: "if (isExpired && (node === null || !isReady(node))) {"
    replace: "if (isExpired || node === null || !isReady(node)) {"
