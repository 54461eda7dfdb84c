id: FT30
title: "A pod with restartPolicy Never gets no second sandbox although no container was ever created"
suite: control-plane
source: "kubernetes#79398"
violates: [node/starts-are-not-late]
faults: reboot of the node before the first container is created
edits:
  - file: models/kubelet/actions.ts
    find: "restartPolicy === \"Never\" && attempt !== 0 && snapshot.containers.length > 0"
    replace: "restartPolicy === \"Never\" && attempt !== 0"
