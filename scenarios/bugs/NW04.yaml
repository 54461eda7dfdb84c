id: NW04
title: Datagrams still go to the old port after the target port of their service has changed
suite: network
source: "kubernetes pkg/proxy/conntrack/cleanup.go, which compares address and port"
violates: [network/flows-last-while-they-serve]
faults: none; a service changes
edits:
  - file: models/proxy/conntrack.ts
    find: |-
      rule.serving.includes(targetKey(flow.target))
    replace: |-
      rule.serving.some((one) => one.startsWith(`${flow.target!.ip}:`))
