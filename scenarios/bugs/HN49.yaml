# Published: kubernetes#90177, PR 89222: the sum of requests on a node left out init containers, although the check of a new pod counted its own, so that nodes were overbooked.
id: HN49
title: What is requested on a node leaves out init containers
suite: scheduler
source: "kubernetes#90177, PR 89222"
violates: [scheduler/bound-pods-passed-filters, scheduler/scores-are-exact, scheduler/filters-are-exact]
faults: pods whose init containers request more than their containers
edits:
  - file: models/scheduler/framework/node-info.ts
    find: "import { type PodRequests, requestsOfList } from"
    replace: "import { type PodRequests, podRequests, requestsOfList } from"
  - file: models/scheduler/framework/node-info.ts
    find: "  usedPorts: readonly HostPort[],\n): NodeInfo {\n"
    replace: "  usedPorts: readonly HostPort[],\n): NodeInfo {\n  if (pod.pod.spec.initContainers !== undefined)\n    pod = { ...pod, requests: podRequests({ ...pod.pod, spec: { ...pod.pod.spec, initContainers: [] } }) };\n"
