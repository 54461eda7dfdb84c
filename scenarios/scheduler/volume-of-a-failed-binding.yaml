# The only volume is assumed for the first pod. Its write gets no answer, and that pod is deleted meanwhile.
title: A pod waits for a volume that was assumed for another pod, whose binding fails
suite: scheduler

system:
  masters: 1
  nodes: 1
  zones: 1
  config:
    scheduler: { unschedulableFlushMs: 6000, flushEveryMs: 1000 }
    client: { requestTimeoutMs: 2000 }
  objects:
    - apiVersion: storage.k8s.io/v1
      kind: StorageClass
      metadata: { name: late }
      provisioner: kubernetes.io/no-provisioner
      volumeBindingMode: WaitForFirstConsumer
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: { name: one }
      spec: { storageClassName: late, accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: { name: two }
      spec: { storageClassName: late, accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
    - apiVersion: v1
      kind: PersistentVolume
      metadata: { name: only }
      spec: { storageClassName: late, accessModes: [ReadWriteOnce], capacity: { storage: 1Gi }, hostPath: { path: /data } }

workload:
  - kind: apply
    atMs: 8000
    objects:
      - apiVersion: v1
        kind: Pod
        metadata: { name: first }
        spec:
          volumes: [{ name: data, persistentVolumeClaim: { claimName: one } }]
          containers: [{ name: main, image: "app:v1" }]
      - apiVersion: v1
        kind: Pod
        metadata: { name: second }
        spec:
          volumes: [{ name: data, persistentVolumeClaim: { claimName: two } }]
          containers: [{ name: main, image: "app:v1" }]
  - { kind: delete, atMs: 9000, resource: pods, name: first, wait: false }

faults:
  - { kind: clog, atMs: 7900, from: scheduler-1, to: api-1, messages: [apiCall update persistentvolumes], durationMs: 9000 }

phases: { chaosMs: 20000 }

expect:
  verdict: violated
  finding: volume-of-a-failed-binding
  property: scheduler/waiting-pods-fit-nowhere
  reached: [scheduler/sometimes/refused-for-volume]
