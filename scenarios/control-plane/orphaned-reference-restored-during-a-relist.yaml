# The collector orphans the Secret. Its next list shows the reference to the ConfigMap as if it had never left.
title: A user restores the owner reference of an orphaned object while the collector's watch is broken
suite: control-plane
component: garbage-collector

system:
  config:
    client: { pingAfterMs: 400, backoffMs: 10 }
    apiServer: { ringEventsMin: 1, ringEventsMax: 1 }
  objects:
    - { apiVersion: v1, kind: ConfigMap, metadata: { name: owner } }
    - apiVersion: v1
      kind: Secret
      metadata: { name: dependent, ownerReferences: &owners [{ apiVersion: v1, kind: ConfigMap, name: owner, uid: configmap-owner }] }

workload:
  - { kind: delete, atMs: 300, resource: configmaps, name: owner, propagation: Orphan, wait: false }
  - { kind: patch, atMs: 380, resource: secrets, name: dependent, patch: { metadata: { ownerReferences: *owners } } }

faults:
  - { kind: clog, atMs: 290, durationMs: 700, from: api-1, to: controller-manager-1, messages: [apiWatchEvents secrets] }

phases: { chaosMs: 4100 }

expect:
  verdict: violated
  finding: restored-reference-during-a-relist
  property: workloads/lifecycle/garbage-goes-at-once
