id: A15
title: A StatefulSet with the policy Parallel waits for each pod
suite: control-plane
source: kubernetes pkg/controller/statefulset/stateful_set_control.go, runForAll
violates: [workloads/apps/idle-statefulsets-are-done, workloads/apps/statefulset-changes-are-justified]
faults: none
properties: [workloads/apps/idle-statefulsets-are-done]
edits:
  - file: models/controllers/statefulset/identity.ts
    find: '=== "OrderedReady";'
    replace: '!== undefined;'
