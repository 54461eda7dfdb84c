id: L16
title: A changed root certificate is not restored
suite: control-plane
source: kubernetes pkg/controller/certificates/rootcacertpublisher, configMapUpdated
violates: [workloads/lifecycle/namespaces-have-their-contents]
faults: none
edits:
  - file: models/controllers/namespace-contents/index.ts
    find: "type !== \"added\")"
    replace: "type === \"deleted\")"
