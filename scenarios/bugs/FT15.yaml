id: FT15
title: "Under traffic policy Local, clients in the cluster cannot reach a load balancer's address from nodes without endpoints"
suite: network
source: "kubernetes#75262, kubernetes#93456"
violates: [network/packets-follow-the-rules]
faults: "no fault; a pod or a node without a local endpoint connects to the load balancer's address"
edits:
  - file: models/proxy/packets.ts
    find: |2
        return rule.externalLocal && !isFromWithin(turn, tuple.source);
    replace: |2
        return rule.externalLocal && (rule.loadBalancerIPs.includes(tuple.destination) || !isFromWithin(turn, tuple.source));
