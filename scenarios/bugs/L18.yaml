id: L18
title: A pending claim is not bound when a volume for it appears
suite: control-plane
source: kubernetes concepts, Persistent Volumes, Binding
violates: [workloads/lifecycle/claims-get-the-best-volume]
faults: none
edits:
  - file: models/controllers/volume-binding/index.ts
    find: |2
            if (claimRef === undefined) enqueuePending(turn, classOfVolume(object as Volume));
    replace: ""
