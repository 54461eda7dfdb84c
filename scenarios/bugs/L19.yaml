id: L19
title: A released volume is deleted although its policy is Retain
suite: control-plane
source: kubernetes concepts, Persistent Volumes, Reclaiming
violates: [workloads/lifecycle/volumes-are-reclaimed-by-policy]
faults: none
edits:
  - file: models/controllers/volume-binding/volumes.ts
    find: |2
        if (volume.spec.persistentVolumeReclaimPolicy !== "Delete") return DONE;
    replace: ""
