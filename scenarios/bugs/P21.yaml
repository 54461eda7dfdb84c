id: P21
title: A kubelet renews its lease only every second period
suite: control-plane
source: "kubernetes reference, Node Status: Heartbeats"
violates: [node/heartbeats-keep-coming]
faults: none
edits:
  - file: models/kubelet/lease.ts
    find: 'turn.due(LEASE_DUE, turn.now + turn.config.leaseRenewUs);'
    replace: 'turn.due(LEASE_DUE, turn.now + 2 * turn.config.leaseRenewUs);'
