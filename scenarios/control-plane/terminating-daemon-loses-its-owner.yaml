# A user deletes the pod of a DaemonSet, and removes its owner reference while it terminates.
title: A DaemonSet never replaces a terminating pod that has lost its owner
suite: control-plane

system: { masters: 1, nodes: 1 }

workload:
  - kind: apply
    atMs: 8000
    objects:
      - apiVersion: apps/v1
        kind: DaemonSet
        metadata: { name: log }
        spec:
          selector: { matchLabels: { app: log } }
          template:
            metadata: { labels: { app: log } }
            spec: { containers: [{ name: main, image: "app:v1", lifecycle: { preStop: { sleep: { seconds: 10 } } } }] }
  - { kind: delete, atMs: 12000, resource: pods, name: log-*, wait: false }
  - { kind: patch, atMs: 14000, resource: pods, name: log-*, type: merge, patch: { metadata: { ownerReferences: null } } }

phases: { chaosMs: 30000 }

expect:
  verdict: violated
  finding: terminating-pod-loses-its-owner
  property: workloads/apps/idle-daemonsets-are-done
