# The filter compares the disks of all pods on a node, but the hint only looks at pods of the same namespace.
title: A pod waits for a disk, and the pod of another namespace that used it is deleted
suite: scheduler

system:
  masters: 1
  nodes: 1
  zones: 1
  objects:
    - { apiVersion: v1, kind: Namespace, metadata: { name: other } }
    - apiVersion: v1
      kind: Pod
      metadata: { name: old, namespace: other }
      spec:
        terminationGracePeriodSeconds: 1
        volumes: [{ name: disk, iscsi: { targetPortal: portal.example, iqn: "iqn.2026-01.example:a", lun: 0 } }]
        containers: [{ name: main, image: "app:v1" }]

workload:
  - kind: apply
    atMs: 8000
    objects:
      - apiVersion: v1
        kind: Pod
        metadata: { name: new }
        spec:
          volumes: [{ name: disk, iscsi: { targetPortal: portal.example, iqn: "iqn.2026-01.example:a", lun: 0 } }]
          containers: [{ name: main, image: "app:v1" }]
  - { kind: delete, atMs: 10000, resource: pods, namespace: other, name: old }

phases: { chaosMs: 20000 }

expect:
  verdict: violated
  finding: disk-of-another-namespace
  property: scheduler/waiting-pods-fit-nowhere
  reached: [scheduler/sometimes/refused-for-disk]
