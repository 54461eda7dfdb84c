id: N67
title: Session affinity ends 60 times too early
suite: network
source: kubernetes#35677
violates: [network/clients-stay-with-their-endpoint, network/rules-match-the-view]
faults: none
edits:
  - file: models/proxy/rules.ts
    find: 'return (sessionAffinityConfig?.clientIP?.timeoutSeconds ?? AFFINITY_SECONDS) * 1_000_000;'
    replace: 'return ((sessionAffinityConfig?.clientIP?.timeoutSeconds ?? AFFINITY_SECONDS) * 1_000_000) / 60;'
