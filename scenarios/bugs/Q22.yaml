id: Q22
title: The binding of a pod that has a node is answered with success, and ignored
suite: control-plane
source: kubernetes pkg/registry/core/pod/storage/storage.go, setPodNodeAndMetadata
violates: [apiserver/bindings-are-checked]
faults: pause, leader change
edits:
  - file: models/apiserver/rest/binding.ts
    find: |2
        const error = errorOf(pod);
    replace: |2
        if (pod.spec.nodeName) return { kind: "put", object: pod, thenRemove: false };
        const error = errorOf(pod);
