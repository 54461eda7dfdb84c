id: S14
title: The host ports of sidecars are ignored
suite: scheduler
source: kubernetes pkg/scheduler/util/utils.go, GetHostPorts
violates: [scheduler/bound-pods-passed-filters, scheduler/filters-are-exact]
faults: none
edits:
  - file: models/machinery/host-ports.ts
    find: 'sidecars.length === 0 ? spec.containers : [...spec.containers, ...sidecars]'
    replace: 'spec.containers'
