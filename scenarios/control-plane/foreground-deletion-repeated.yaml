# The collector sees the first deletion, and removes its finalizer. The events of that write and of the second deletion
# are lost when the API server restarts, so the next list shows the finalizer as if it had never been removed.
title: An object is deleted in the foreground a second time while the garbage collector's watch is broken
suite: control-plane

system:
  masters: 1
  nodes: 1
  objects:
    - { apiVersion: v1, kind: ConfigMap, metadata: { name: held, finalizers: [example.com/hold] } }

workload:
  - { kind: delete, atMs: 9000, resource: configmaps, name: held, propagation: Foreground, wait: false }
  - { kind: delete, atMs: 10000, resource: configmaps, name: held, propagation: Foreground, wait: false }

faults:
  - kind: clog
    atMs: 9000
    on: { process: controller-manager-1, effect: send, detail: apiCall patch configmaps }
    from: api-1
    to: controller-manager-1
    messages: [apiWatchEvents configmaps]
    durationMs: 3000
  - { kind: kill, atMs: 11900, target: api-1, downMs: 200 }

phases: { chaosMs: 20000, settleMs: 60000 }

expect:
  verdict: violated
  finding: foreground-deletion-repeated
  property: workloads/lifecycle/garbage-goes-at-once
