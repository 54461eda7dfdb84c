id: LW3
title: A proxy plans no sync after the deletion of a service or a slice
suite: network
source: kubernetes pkg/proxy/iptables/proxier.go, OnServiceDelete and OnEndpointSliceDelete
violates: [workloads/no-lost-wake-ups, network/proxies-sync-in-time]
# The next status of any node wakes the proxy.
faults: none
properties: [workloads/no-lost-wake-ups]
edits:
  - file: models/proxy/step.ts
    find: |2
          for (const event of news.events) observe(turn, event);
          syncWhenDue(turn);
    replace: |2
          for (const event of news.events) observe(turn, event);
          if (turn.state.syncs === 0 || news.events.some(({ type }) => type !== "deleted")) syncWhenDue(turn);
