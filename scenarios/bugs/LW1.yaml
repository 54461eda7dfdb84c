id: LW1
title: A controller manager keeps its timer although a key is delayed to an earlier time
suite: control-plane
source: kubernetes client-go util/workqueue/delaying_queue.go, waitingLoop
violates: [workloads/no-lost-wake-ups]
# The next periodic work of any controller wakes the key, so it is only seconds late.
faults: none
edits:
  - file: models/controllers/work.ts
    find: "(wakeAt !== 0 && wakeAt <= due)"
    replace: "wakeAt !== 0"
