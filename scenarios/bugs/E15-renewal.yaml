id: E15-renewal
title: The renewal of a lease that was revoked succeeds
suite: store
source: etcd#20813
violates: [store/lease-renewal-honest, store/lease-countdown]
faults: interleaving
edits:
  - file: models/store/lease-calls.ts
    find: |2
        if (lease === undefined) {
          turn.note(note.leaseRenewalNotFound);
          turn.refuse(asker, id, "leaseNotFound");
    replace: |2
        if (lease === undefined) {
          const { revision } = turn.store;
          turn.answer(asker, id, { kind: "leaseKeepAlive", revision, id: leaseId, ttlUs: turn.state.config.leaseTtlMinUs });
