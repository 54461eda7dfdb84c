id: Q19
title: The selector of a ReplicaSet can change
suite: control-plane
source: kubernetes pkg/apis/apps/validation, ValidateReplicaSetUpdate; a bug made up for this property
violates: [apiserver/invalid-changes-are-refused, apiserver/dry-runs-follow-the-rules]
faults: none
properties: [apiserver/invalid-changes-are-refused]
edits:
  - file: models/apiserver/kinds/replicaset.ts
    find: "validateImmutable(set.spec.selector, old.spec.selector,"
    replace: "validateImmutable(old.spec.selector, old.spec.selector,"
