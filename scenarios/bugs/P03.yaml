id: P03
title: An image with the pull policy Always is not pulled if it is present
suite: control-plane
source: "kubernetes concepts, Images: imagePullPolicy"
violates: [node/pulls-follow-policy]
faults: none
edits:
  - file: models/kubelet/start.ts
    find: '(isThere && imagePullPolicy !== "Always")'
    replace: 'isThere'
