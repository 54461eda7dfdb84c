id: FT25
title: "A DaemonSet does not write its status when its sync fails, for example at the creation of a pod"
suite: control-plane
source: "kubernetes#100683, PR 113787"
violates: [workloads/apps/failed-syncs-write-their-status]
faults: "none; a quota refuses the pods of a DaemonSet"
edits:
  - file: models/controllers/daemonset/sync.ts
    find: "  const { set } = sight;\n  const status = statusOf("
    replace: "  if (error !== \"\") return retry(error);\n  const { set } = sight;\n  const status = statusOf("
