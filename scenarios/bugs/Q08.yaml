id: Q08
title: Writes count towards the limit of reads in flight
suite: control-plane
source: kubernetes apiserver server/filters/maxinflight.go, WithMaxInFlightLimit; a bug made up for this property
violates: [apiserver/in-flight-limits-hold]
faults: a small limit
edits:
  - file: models/apiserver/rest/filters.ts
    find: 'return flights.size - writesInFlight >= config.readsInFlightMax;'
    replace: 'return flights.size >= config.readsInFlightMax;'
