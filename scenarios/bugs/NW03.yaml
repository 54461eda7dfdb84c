id: NW03
title: Session affinity never ends
suite: network
source: "kubernetes pkg/proxy/iptables/proxier.go, the option --seconds of the module recent"
violates: [network/load-is-spread]
faults: time
edits:
  - file: models/proxy/packets.ts
    find: |-
      if (known === undefined || turn.now - known.at > rule.affinityUs) return null;
    replace: |-
      if (known === undefined) return null;
