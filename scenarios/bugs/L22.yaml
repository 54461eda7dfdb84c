id: L22
title: A candidate takes a lease when it has seen it unchanged for half of its duration
suite: control-plane
source: client-go tools/leaderelection, LeaderElectionConfig.LeaseDuration
violates: [workloads/lifecycle/leases-are-respected]
faults: a leader dies
edits:
  - file: models/machinery/client/election.ts
    find: "(lease.spec?.leaseDurationSeconds ?? 0) * 1_000_000"
    replace: "(lease.spec?.leaseDurationSeconds ?? 0) * 500_000"
