id: B92
title: The rules of a deleted service stay in the kernel
suite: network
source: kubernetes pkg/proxy/iptables/proxier.go, stale service chains
violates: [network/rules-follow-slices, network/rules-match-the-view]
properties: [network/rules-follow-slices]
faults: none; services are deleted
edits:
  - file: models/proxy/sync.ts
    find: |2
            turn.note(note.serviceGone);
            all.push([key, null]);
    replace: |2
            turn.note(note.serviceGone);
