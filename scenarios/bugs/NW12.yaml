id: NW12
title: A proxy syncs for each change at once
suite: network
source: "kubernetes pkg/proxy/runner/bounded_frequency_runner.go; minSyncPeriod"
violates: [network/proxies-sync-in-time]
faults: none
edits:
  - file: models/proxy/sync.ts
    find: |-
      (isWanted && since >= config.minSyncUs)
    replace: |-
      isWanted
