id: P06
title: The crash backoff grows fourfold
suite: control-plane
source: "kubernetes concepts, Pod Lifecycle: Container restarts"
violates: [node/starts-are-not-late]
faults: exits of a container
edits:
  - file: models/kubelet/backoff.ts
    find: 'entry.us * 2)'
    replace: 'entry.us * 4)'
