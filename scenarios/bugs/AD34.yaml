id: AD34
title: A claim may grow although its class does not allow expansion
suite: control-plane
source: kubernetes plugin/pkg/admission/storage/persistentvolume/resize, allowResize
violates: [apiserver/admission/claims-grow-only-if-allowed]
faults: none
edits:
  - file: models/apiserver/admission/storage.ts
    find: "if (storageClass?.allowVolumeExpansion === true) return null;"
    replace: "if (storageClass !== null) return null;"
