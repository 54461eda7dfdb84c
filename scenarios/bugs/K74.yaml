id: K74
title: When no endpoint is left, datagrams still go to the last one
suite: network
source: kubernetes#139628
violates: [network/rules-have-real-endpoints]
faults: none; a workload is scaled to zero while clients send requests
# Another property would object sooner, to a request that goes there.
properties: [network/rules-have-real-endpoints]
edits:
  - file: models/proxy/conntrack.ts
    find: |2
        if (flow.target !== null) return rule.serving.includes(targetKey(flow.target)) ? null : note.staleFlow;
    replace: |2
        if (flow.target !== null && rule.serving.length === 0) return null;
        if (flow.target !== null) return rule.serving.includes(targetKey(flow.target)) ? null : note.staleFlow;
