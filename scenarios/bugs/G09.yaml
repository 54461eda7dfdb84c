id: G09
title: A pod waits for an optional Secret
suite: control-plane
source: kubernetes concepts, Secrets, Optional Secrets
violates: [node/starts-are-not-late]
faults: none
edits:
  - file: models/kubelet/references.ts
    find: "selector === undefined || selector.optional === true"
    replace: "selector === undefined"
