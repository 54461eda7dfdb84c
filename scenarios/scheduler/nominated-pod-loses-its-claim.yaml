# The claim is deleted while the victim terminates. The small pod then finds an empty node, which is kept for the preemptor.
title: A pod preempts another and loses its claim, but keeps its nomination
suite: scheduler

system:
  masters: 1
  nodes: 1
  zones: 1
  images: [{ image: "stubborn:*", ignoresSigterm: true }]
  objects:
    - { apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: { name: high }, value: 100 }
    - { apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: { name: disk }, provisioner: disks.example.com }
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: { name: data }
      spec: { storageClassName: disk, accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
    - apiVersion: v1
      kind: Pod
      metadata: { name: victim }
      spec:
        nodeName: node-1
        terminationGracePeriodSeconds: 5
        containers: [{ name: main, image: "stubborn:v1", resources: { requests: { cpu: "3" } } }]

workload:
  - kind: apply
    atMs: 7000
    objects:
      - apiVersion: v1
        kind: Pod
        metadata: { name: preemptor }
        spec:
          priorityClassName: high
          containers: [{ name: main, image: "app:v1", resources: { requests: { cpu: "4" } } }]
          volumes: [{ name: data, persistentVolumeClaim: { claimName: data } }]
  - { kind: delete, atMs: 8000, resource: persistentvolumeclaims, name: data, wait: false }
  - kind: apply
    atMs: 16000
    objects:
      - apiVersion: v1
        kind: Pod
        metadata: { name: small }
        spec:
          containers: [{ name: main, image: "app:v1", resources: { requests: { cpu: "1" } } }]

phases: { chaosMs: 20000 }

expect:
  verdict: violated
  finding: nominated-pod-loses-its-claim
  property: scheduler/nominations-end
  reached: [scheduler/sometimes/preempted]
  notReached: [scheduler/sometimes/bound-where-nominated]
