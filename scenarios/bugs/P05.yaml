id: P05
title: A sidecar that has ended is not restarted
suite: control-plane
source: "kubernetes concepts, Sidecar Containers"
violates: [node/starts-are-not-late]
faults: exit of a sidecar
edits:
  - file: models/kubelet/actions.ts
    find: 'if (sidecar) return { kind: "start" };'
    replace: 'if (sidecar) return { kind: "wait" };'
