id: N44
title: A leader acts on its leases without asking a quorum, even if its Raft has not ticked for long
suite: store
source: etcd#15247
violates: [store/lease-renewal-honest]
faults: an fsync that hangs, pause
# The fix of etcd-18428 removes this shortcut for renewals, so a campaign takes the bug for that finding.
properties: [store/lease-renewal-honest]
edits:
  - file: models/store/lessor.ts
    find: return now - tickedAt < 3 * config.raft.heartbeatIntervalUs;
    replace: return tickedAt <= now;
