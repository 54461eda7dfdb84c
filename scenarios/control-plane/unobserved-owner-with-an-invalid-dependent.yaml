# The collector first hears of the Secret from a cluster-scoped object, so it does not know the Secret's namespace.
title: An owner with an invalid and a valid dependent is created and deleted while its watch is broken
suite: control-plane
component: garbage-collector

system:
  config:
    client: { pingAfterMs: 400, backoffMs: 10 }
    apiServer: { ringEventsMin: 1, ringEventsMax: 1 }
  objects:
    - { apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: { name: invalid }, value: 1 }
    - { apiVersion: v1, kind: ConfigMap, metadata: { name: valid, finalizers: [example.com/hold] } }

workload:
  - { kind: apply, atMs: 300, objects: [{ apiVersion: v1, kind: Secret, metadata: { name: owner } }] }
  - kind: patch
    atMs: 340
    resource: priorityclasses
    namespace: ""
    name: invalid
    patch: &owned
      metadata:
        ownerReferences: [{ apiVersion: v1, kind: Secret, name: owner, uid: uidOf/secrets/default/owner }]
  - { kind: patch, atMs: 350, resource: configmaps, name: valid, patch: *owned }
  - { kind: delete, atMs: 380, resource: secrets, name: owner }

faults:
  - { kind: clog, atMs: 290, durationMs: 700, from: api-1, to: controller-manager-1, messages: [apiWatchEvents secrets] }

phases: { chaosMs: 4100 }

expect:
  verdict: violated
  finding: unobserved-owner-with-an-invalid-dependent
  property: workloads/lifecycle/garbage-goes-at-once

# Source: kubernetes pkg/controller/garbagecollector/garbagecollector.go, attemptToDeleteWorker
