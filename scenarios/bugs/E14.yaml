id: E14
title: A former leader still counts down leases
suite: store
source: etcd#12528, etcd#15247
violates: [store/lease-keys-stay, store/lease-countdown]
faults: pause
edits:
  - file: models/store/lessor.ts
    find: |2
        return raft.leader !== null && server.lessor.primaryTerm === raft.currentTerm;
    replace: |2
        return raft.currentTerm > 0 && server.lessor.primaryTerm > 0;
  - file: models/store/lessor.ts
    find: |2
        if (state.server.lessor.primaryTerm !== 0) turn.note(note.leaseDemoted);
        state.server.lessor = DEMOTED;
        turn.cancelTimer(LEASE_TIMER);
        if (state.raft.leader === null) return;
    replace: |2
        if (state.raft.leader === null) return;
        state.server.lessor = DEMOTED;
        turn.cancelTimer(LEASE_TIMER);
  - file: models/store/lessor.ts
    find: |2
        const { config, raft, server } = turn.state;
        if (raft.leader === null) return;
    replace: |2
        const { config, server } = turn.state;
  - file: models/store/lessor.ts
    find: |2
        if (isActive(turn)) actOnClocks(turn);
        else confirm(turn);
    replace: |2
        actOnClocks(turn);
