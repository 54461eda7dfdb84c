id: ST3
title: The sole member of a cluster's store acknowledges an entry before it is on its disk
suite: control-plane
source: etcd#14370
violates: [store/durable-acknowledgements, apiserver/acknowledged-changes-survive]
faults: none
edits:
  - file: models/raft/propose.ts
    find: |2
        effects.push({ kind: "persist", record: { kind: "entries", firstIndex: index, entries }, sync: true });
    replace: |2
        const sync = inForce(next).voters.length > 1;
        effects.push({ kind: "persist", record: { kind: "entries", firstIndex: index, entries }, sync });
