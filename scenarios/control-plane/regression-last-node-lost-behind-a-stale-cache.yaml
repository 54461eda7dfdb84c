# The manager's watch of nodes lags. When node-1 falls silent, it has not seen its own write that made node-2 Unknown,
# and node-2 renews its lease again. So it knows of no full disruption, and marks the pod of node-1.
title: The pods of the last ready node are marked while a stale cache shows another node as ready
suite: control-plane

system:
  masters: 1
  nodes: 2
  config:
    kubelet: { leaseRenewMs: 1000 }
    controllers: { node-lifecycle: { nodeMonitorPeriodUs: 1000000, nodeMonitorGraceUs: 6000000 } }
  objects:
    - apiVersion: v1
      kind: Pod
      metadata: { name: web }
      spec: { nodeName: node-1, containers: [{ name: main, image: "app:v1" }] }

faults:
  - { kind: clog, atMs: 11000, from: kubelet-2, to: api-1, messages: [apiCall update leases], durationMs: 7500 }
  - { kind: clog, atMs: 11000, from: kubelet-2, to: api-1, messages: [apiCall patch nodes/status], durationMs: 15000 }
  - { kind: crash, atMs: 14000, target: node-1, downMs: 12000 }
  - { kind: clog, atMs: 11000, from: api-1, to: controller-manager-1, messages: [apiWatchEvents nodes], durationMs: 9500 }

phases: { chaosMs: 30000 }

expect: { verdict: holds, reached: [workloads/sometimes/node-unknown] }
