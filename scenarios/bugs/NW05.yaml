id: NW05
title: Flows of datagrams to a terminating endpoint are cleared although it still serves
suite: network
source: "kubernetes pkg/proxy/conntrack/cleanup.go, CleanStaleEntries"
violates: [network/flows-last-while-they-serve]
faults: none; a pod terminates
edits:
  - file: models/proxy/conntrack.ts
    find: |-
      rule.serving.includes(targetKey(flow.target))
    replace: |-
      [...rule.cluster, ...rule.local].some((one) => targetKey(one) === targetKey(flow.target!) && rule.serving.includes(targetKey(one)))
