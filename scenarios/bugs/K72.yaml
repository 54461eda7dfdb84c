id: K72
title: Datagrams still go to an endpoint that is gone
suite: network
source: kubernetes#19029, kubernetes#59368
violates: [network/rules-have-real-endpoints, network/requests-fail-for-a-reason]
faults: none; endpoints come and go while clients send requests
edits:
  - file: models/proxy/conntrack.ts
    find: |2
        if (flow.target !== null) return rule.serving.includes(targetKey(flow.target)) ? null : note.staleFlow;
    replace: |2
        if (flow.target !== null) return null;
