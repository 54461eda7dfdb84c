id: P13
title: A pod in which nothing happens runs past its deadline
suite: control-plane
source: "kubernetes core/v1 PodSpec.activeDeadlineSeconds"
violates: [node/stops-are-not-late]
faults: none
edits:
  - file: models/kubelet/sync.ts
    find: 'if (activeDeadlineSeconds === undefined) return 0;'
    replace: 'if (activeDeadlineSeconds !== 0) return 0;'
