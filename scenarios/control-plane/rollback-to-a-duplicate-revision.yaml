# The set `agent` adopts the revision of `twin`, which equals its own first one.
title: A DaemonSet goes back to a template for which it has two revisions
suite: control-plane

system:
  masters: 1
  nodes: 1
  objects:
    - apiVersion: apps/v1
      kind: DaemonSet
      metadata: { name: agent }
      spec: &spec
        selector: { matchLabels: { app: agent } }
        template:
          metadata: { labels: { app: agent } }
          spec: { containers: [{ name: main, image: "app:v1" }] }

workload:
  - { kind: setImage, atMs: 8000, resource: daemonsets, name: agent, container: "*", image: "app:v2" }
  - { kind: create, atMs: 14000, objects: [{ apiVersion: apps/v1, kind: DaemonSet, metadata: { name: twin }, spec: *spec }] }
  - { kind: delete, atMs: 18000, resource: daemonsets, name: twin, propagation: Orphan }
  - { kind: setImage, atMs: 24000, resource: daemonsets, name: agent, container: "*", image: "app:v1" }

phases: { chaosMs: 26000, settleMs: 40000 }

expect:
  verdict: violated
  finding: daemonset-relabels-outdated-pods
  property: workloads/end-state-is-desired
