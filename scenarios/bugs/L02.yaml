id: L02
title: A silent node becomes Unknown only after twice its grace period
suite: control-plane
source: kube-controller-manager, --node-monitor-grace-period
violates: [workloads/lifecycle/silent-nodes-become-unknown]
faults: a node is lost
edits:
  - file: models/controllers/node-lifecycle/health.ts
    find: "turn.now >= probedAt + grace;"
    replace: "turn.now >= probedAt + 2 * grace;"
