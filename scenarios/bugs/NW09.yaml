id: NW09
title: An update that leaves out the node ports of a service gives it new ones
suite: network
source: "kubernetes pkg/registry/core/service/storage/storage.go, patchAllocatedValues"
violates: [network/services-get-what-they-need]
faults: none; a service changes
edits:
  - file: models/apiserver/allocation/service.ts
    find: |-
      if (needsNodePort(old.spec) && needsNodePort(spec)) spec = withNodePorts(spec, old.spec);
    replace: ""
