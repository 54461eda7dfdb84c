# The Secret is in foreground deletion, and waits for `slow`. The collector knows `unseen` only as an owner of the Secret,
# so its graph lacks the reference that it has to unblock.
title: An object in foreground deletion becomes part of a cycle while the collector's watch lags
suite: control-plane
component: garbage-collector

system:
  objects:
    - apiVersion: v1
      kind: Secret
      metadata:
        name: waiting
        finalizers: [foregroundDeletion]
        deletionTimestamp: "2025-12-31T23:59:55Z"
        deletionGracePeriodSeconds: 0
    - apiVersion: v1
      kind: ConfigMap
      metadata:
        name: slow
        finalizers: [example.com/hold]
        ownerReferences: &owners
          - { apiVersion: v1, kind: Secret, name: waiting, uid: secret-waiting, blockOwnerDeletion: true }

workload:
  - kind: apply
    atMs: 300
    objects:
      - { apiVersion: v1, kind: ConfigMap, metadata: { name: unseen, ownerReferences: *owners } }
  - kind: patch
    atMs: 330
    resource: secrets
    name: waiting
    patch:
      metadata:
        ownerReferences:
          - { apiVersion: v1, kind: ConfigMap, name: unseen, uid: uidOf/configmaps/default/unseen, blockOwnerDeletion: true }
  - { kind: patch, atMs: 1200, resource: configmaps, name: slow, patch: { metadata: { finalizers: null } } }

faults:
  - kind: clog
    atMs: 290
    durationMs: 700
    from: api-1
    to: controller-manager-1
    messages: [apiWatchEvents configmaps]

phases: { chaosMs: 4100 }

expect:
  verdict: violated
  finding: cycle-with-an-unobserved-reference
  property: workloads/lifecycle/collection-follows-policy

# Source: kubernetes pkg/controller/garbagecollector/patch.go, unblockOwnerReferencesStrategicMergePatch
