# The less important user is preempted, although the other one keeps the claim.
title: A pod wants a ReadWriteOncePod claim that two pods use
suite: scheduler

system:
  masters: 1
  nodes: 1
  objects:
    - { apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: { name: high }, value: 100 }
    - { apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: { name: disk }, provisioner: disks.example.com }
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: { name: data }
      spec: { storageClassName: disk, accessModes: [ReadWriteOncePod], resources: { requests: { storage: 1Gi } } }
    - apiVersion: v1
      kind: Pod
      metadata: { name: minor }
      spec:
        nodeName: node-1
        containers: [{ name: main, image: "app:v1" }]
        volumes: [{ name: data, persistentVolumeClaim: { claimName: data } }]
    - apiVersion: v1
      kind: Pod
      metadata: { name: major }
      spec:
        nodeName: node-1
        priorityClassName: high
        containers: [{ name: main, image: "app:v1" }]
        volumes: [{ name: data, persistentVolumeClaim: { claimName: data } }]

workload:
  - kind: apply
    atMs: 5000
    objects:
      - apiVersion: v1
        kind: Pod
        metadata: { name: waiting }
        spec:
          containers: [{ name: main, image: "app:v1" }]
          volumes: [{ name: data, persistentVolumeClaim: { claimName: data } }]
  - kind: apply
    atMs: 6000
    objects:
      - apiVersion: v1
        kind: Pod
        metadata: { name: new }
        spec:
          priorityClassName: high
          containers: [{ name: main, image: "app:v1" }]
          volumes: [{ name: data, persistentVolumeClaim: { claimName: data } }]

phases: { chaosMs: 8000 }

expect:
  verdict: violated
  finding: preemption-counts-one-user-of-a-claim
  property: scheduler/victims-are-needed
  reached: [scheduler/sometimes/refused-for-disk]
