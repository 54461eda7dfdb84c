# Every sync fails, because the quota refuses the third pod, and the retries come later and later. The controller plans
# a sync for the end of minReadySeconds all the same, and counts the other two pods as available.
title: A quota refuses one pod of a DaemonSet, and the others become available
suite: control-plane

system:
  masters: 1
  nodes: 3
  objects:
    - apiVersion: v1
      kind: ResourceQuota
      metadata: { name: team }
      spec: { hard: { pods: "2" } }

workload:
  - kind: apply
    atMs: 10000
    objects:
      - apiVersion: apps/v1
        kind: DaemonSet
        metadata: { name: agent }
        spec:
          minReadySeconds: 5
          selector: { matchLabels: { app: agent } }
          template:
            metadata: { labels: { app: agent } }
            spec: { containers: [{ name: main, image: "app:v1" }] }
  # Each change makes one more sync fail, and doubles the wait.
  - { kind: rewrite, atMs: 10200, resource: daemonsets, name: agent, count: 20, everyMs: 20 }

phases: { chaosMs: 15000, settleMs: 120000 }

expect:
  excused: true

# Source: kubernetes pkg/controller/daemon/daemon_controller.go, updateDaemonSetStatus
