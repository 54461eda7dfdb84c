id: B50
title: A deletion without a grace period removes an object in spite of its finalizers
suite: control-plane
source: kubernetes registry/generic/registry/store.go, updateForGracefulDeletionAndFinalizers, without needsUpdate
violates: [apiserver/finalizers-hold]
faults: none
edits:
  - file: models/apiserver/rest/deletion.ts
    find: "const thenRemove = finalizers.length === 0 && (!isGraceful || grace.meta.deletionGracePeriodSeconds === 0);"
    replace: "const thenRemove = !isGraceful || grace.meta.deletionGracePeriodSeconds === 0;"
