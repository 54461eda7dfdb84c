id: FT20
title: An init container that was created but not started is waited for for ever
suite: control-plane
source: kubernetes#126543
violates: [node/starts-are-not-late]
faults: crash of the kubelet
edits:
  - file: models/kubelet/actions.ts
    find: |2
          case "created":
            return { kind: "start" };
    replace: |2
          case "created":
            return { kind: "wait" };
