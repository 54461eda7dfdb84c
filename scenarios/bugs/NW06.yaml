id: NW06
title: DNS has records for endpoints that are not ready
suite: network
source: "kubernetes/dns docs/specification.md, 2.4.1"
violates: [network/names-match-the-view]
faults: none
edits:
  - file: models/network/dns.ts
    find: |-
      endpoint.conditions?.ready === false
    replace: |-
      endpoint.conditions?.serving === false
