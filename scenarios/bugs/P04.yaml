id: P04
title: The wait after failed pulls does not grow
suite: control-plane
source: "kubernetes concepts, Images: ImagePullBackOff"
violates: [node/pulls-follow-policy]
faults: an image that does not exist
edits:
  - file: models/kubelet/cri.ts
    find: 'imageBackoffUs, imageBackoffMaxUs);'
    replace: 'imageBackoffUs, imageBackoffUs);'
