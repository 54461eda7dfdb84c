id: NW02
title: A load balancer's source ranges also apply to the service's other addresses
suite: network
source: "kubernetes pkg/proxy/iptables/proxier.go, the firewall chain"
violates: [network/packets-follow-the-rules]
faults: none
edits:
  - file: models/proxy/packets.ts
    find: |-
      if (sourceRanges.length === 0 || !loadBalancerIPs.includes(destination)) return true;
    replace: |-
      if (sourceRanges.length === 0) return true;
