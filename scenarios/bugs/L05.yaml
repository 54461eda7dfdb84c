id: L05
title: A node under disk pressure gets no taint
suite: control-plane
source: kubernetes concepts, Taints and Tolerations, Taint Nodes by Condition
violates: [workloads/lifecycle/taints-follow-conditions]
faults: none
edits:
  - file: models/controllers/node-lifecycle/taints.ts
    find: |2
        ["DiskPressure", "True", DISK_PRESSURE_TAINT],
    replace: ""
