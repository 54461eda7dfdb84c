id: Q06
title: A pod that has ended gets a grace period
suite: control-plane
source: kubernetes pkg/registry/core/pod/strategy.go, CheckGracefulDelete; a bug made up for this property
violates: [apiserver/deletions-follow-options]
faults: the deletion of a finished pod
edits:
  - file: models/apiserver/kinds/pod.ts
    find: 'if (isPodTerminal(pod)) return 0;'
    replace: 'if (isPodTerminal(pod) && requested === 0) return 0;'
