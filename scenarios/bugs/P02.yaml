id: P02
title: An init container that has failed counts as done
suite: control-plane
source: "kubernetes concepts, Init Containers"
violates: [node/containers-start-in-order]
faults: none
edits:
  - file: models/kubelet/actions.ts
    find: 'if (latest.exitCode === 0) return { kind: "done" };'
    replace: 'if (latest.exitCode >= 0) return { kind: "done" };'
