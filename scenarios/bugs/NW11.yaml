id: NW11
title: A proxy that has restarted writes rules before it has listed the slices
suite: network
source: "kubernetes pkg/proxy/iptables/proxier.go, isInitialized"
violates: [network/rules-match-the-view]
faults: a proxy restarts
edits:
  - file: models/proxy/sync.ts
    find: |-
      if (!api.synced) return;
    replace: |-
      if (!api.view("services").synced) return;
