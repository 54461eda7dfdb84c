# The collector first hears of the PriorityClass from a dependent in `default`, and looks for the Secret there.
title: A cluster-scoped object that names a namespaced owner gets a dependent while its watch lags
suite: control-plane
component: garbage-collector

system:
  objects:
    - { apiVersion: v1, kind: Secret, metadata: { name: owner, namespace: kube-public } }
    - { apiVersion: v1, kind: ConfigMap, metadata: { name: dependent, finalizers: [example.com/hold] } }

workload:
  - kind: apply
    atMs: 300
    objects:
      - apiVersion: scheduling.k8s.io/v1
        kind: PriorityClass
        metadata:
          name: invalid
          ownerReferences: [{ apiVersion: v1, kind: Secret, name: owner, uid: secret-owner }]
        value: 1
  - kind: patch
    atMs: 340
    resource: configmaps
    name: dependent
    patch:
      metadata:
        ownerReferences:
          - { apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, name: invalid, uid: uidOf/priorityclasses//invalid }

faults:
  - kind: clog
    atMs: 290
    durationMs: 700
    from: api-1
    to: controller-manager-1
    messages: [apiWatchEvents priorityclasses]

phases: { chaosMs: 4100 }

expect:
  verdict: violated
  finding: unobserved-owner-in-a-wrong-namespace
  property: workloads/lifecycle/collection-follows-policy

# Source: kubernetes pkg/controller/garbagecollector/garbagecollector.go, isDangling
