# The removal meets a conflict with a new label, and is tried again. Then it meets a conflict with a new finalizer.
title: A label and then a finalizer are added to an object while its collection is deleted
suite: control-plane

system:
  masters: 1
  nodes: 1
  objects:
    - { apiVersion: v1, kind: ConfigMap, metadata: { name: settings, namespace: default }, data: { a: b } }

workload:
  - { kind: raw, verb: deletecollection, atMs: 20000, session: 0, resource: configmaps, namespace: default, fieldSelector: metadata.name=settings }
  - { kind: patch, atMs: 20000, session: 1, resource: configmaps, namespace: default, name: settings, type: merge, patch: { metadata: { labels: { a: b } } } }
  - { kind: patch, atMs: 20000, session: 2, resource: configmaps, namespace: default, name: settings, type: merge, patch: { metadata: { finalizers: [example.com/hold] } } }
  - { kind: patch, atMs: 25000, session: 2, resource: configmaps, namespace: default, name: settings, type: merge, patch: { metadata: { finalizers: [] } } }

phases: { chaosMs: 30000 }

expect:
  verdict: violated
  property: apiserver/finalizers-hold
  finding: kubernetes-77988
