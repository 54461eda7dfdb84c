id: L07
title: A zone without a ready node gets no taints, although other zones have ready nodes
suite: control-plane
source: kubernetes concepts, Nodes, Rate limits on eviction
violates: [workloads/lifecycle/eviction-taints-follow-readiness]
faults: a zone is lost
edits:
  - file: models/controllers/node-lifecycle/zones.ts
    find: |2
          case "normal":
          case "full":
            return evictionIntervalUs;
    replace: |2
          case "normal":
            return evictionIntervalUs;
          case "full":
            return 0;
