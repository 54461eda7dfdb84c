id: G08
title: A pod starts without the Secrets of a projected volume
suite: control-plane
source: kubernetes pkg/volume/projected, collectData
violates: [node/pods-wait-for-their-secrets]
faults: none
edits:
  - file: models/kubelet/references.ts
    find: "(source.projected?.sources ?? [source])"
    replace: "[source]"
