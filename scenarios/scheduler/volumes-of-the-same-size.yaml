# Each pod has two claims, and two volumes of the same size. Only one of them suits the second claim, so the pod fits
# only if the first claim takes the other one. The volumes are not written in the order of their names.
title: Claims take volumes of the same size in the order of their names
suite: scheduler

system:
  masters: 1
  nodes: 1
  objects:
    - apiVersion: storage.k8s.io/v1
      kind: StorageClass
      metadata: { name: lucky }
      provisioner: kubernetes.io/no-provisioner
      volumeBindingMode: WaitForFirstConsumer
    - apiVersion: v1
      kind: PersistentVolume
      metadata: { name: lucky-2 }
      spec: { storageClassName: lucky, capacity: { storage: 1Gi }, accessModes: [ReadWriteOnce, ReadWriteMany], hostPath: { path: /lucky-2 } }
    - apiVersion: v1
      kind: PersistentVolume
      metadata: { name: lucky-1 }
      spec: { storageClassName: lucky, capacity: { storage: 1Gi }, accessModes: [ReadWriteOnce], hostPath: { path: /lucky-1 } }
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: { name: lucky-own, namespace: default }
      spec: { storageClassName: lucky, accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: { name: lucky-shared, namespace: default }
      spec: { storageClassName: lucky, accessModes: [ReadWriteMany], resources: { requests: { storage: 1Gi } } }
    - apiVersion: storage.k8s.io/v1
      kind: StorageClass
      metadata: { name: unlucky }
      provisioner: kubernetes.io/no-provisioner
      volumeBindingMode: WaitForFirstConsumer
    - apiVersion: v1
      kind: PersistentVolume
      metadata: { name: unlucky-2 }
      spec: { storageClassName: unlucky, capacity: { storage: 1Gi }, accessModes: [ReadWriteOnce], hostPath: { path: /unlucky-2 } }
    - apiVersion: v1
      kind: PersistentVolume
      metadata: { name: unlucky-1 }
      spec: { storageClassName: unlucky, capacity: { storage: 1Gi }, accessModes: [ReadWriteOnce, ReadWriteMany], hostPath: { path: /unlucky-1 } }
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: { name: unlucky-own, namespace: default }
      spec: { storageClassName: unlucky, accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: { name: unlucky-shared, namespace: default }
      spec: { storageClassName: unlucky, accessModes: [ReadWriteMany], resources: { requests: { storage: 1Gi } } }

workload:
  - { kind: patch, atMs: 8000, resource: persistentvolumes, namespace: "", name: unlucky-1, patch: { metadata: { labels: { seen: "yes" } } } }
  - kind: create
    atMs: 10000
    objects:
      - apiVersion: v1
        kind: Pod
        metadata: { name: lucky, namespace: default }
        spec:
          containers: [{ name: main, image: "app:v1" }]
          volumes:
            - { name: own, persistentVolumeClaim: { claimName: lucky-own } }
            - { name: shared, persistentVolumeClaim: { claimName: lucky-shared } }
      - apiVersion: v1
        kind: Pod
        metadata: { name: unlucky, namespace: default }
        spec:
          containers: [{ name: main, image: "app:v1" }]
          volumes:
            - { name: own, persistentVolumeClaim: { claimName: unlucky-own } }
            - { name: shared, persistentVolumeClaim: { claimName: unlucky-shared } }

phases: { chaosMs: 15000, settleMs: 60000 }

expect:
  verdict: holds
  reached: [scheduler/sometimes/refused-for-volume, scheduler/sometimes/volumes-bound-late]
