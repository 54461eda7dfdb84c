# After a restart of the API server, the informer of VolumeAttachments gets its new list late. The attachment is created
# and deleted before that, so the list does not have it.
title: A volume is attached although its first attachment is deleted while the controller's watch is broken
suite: control-plane

system:
  masters: 1
  nodes: 1
  config: { controllers: { persistentvolume-attach-detach: {} } }
  objects:
    - { apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: { name: disk }, provisioner: disk.example.com }
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: { name: data }
      spec: { storageClassName: disk, accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }

workload:
  - kind: create
    atMs: 32000
    objects:
      - apiVersion: v1
        kind: Pod
        metadata: { name: db }
        spec:
          containers: [{ name: main, image: "app:v1" }]
          volumes: [{ name: data, persistentVolumeClaim: { claimName: data } }]
  - kind: patch
    atMs: 34000
    resource: volumeattachments.storage.k8s.io
    namespace: ""
    name: csi-*
    type: merge
    patch: { metadata: { finalizers: null } }
  - { kind: delete, atMs: 34100, resource: volumeattachments.storage.k8s.io, namespace: "", name: csi-* }

faults:
  - { kind: kill, atMs: 11900, target: api-1, downMs: 200 }
  - kind: clog
    atMs: 12000
    from: controller-manager-1
    to: api-1
    messages: [apiCall list volumeattachments.storage.k8s.io]
    durationMs: 25000

phases: { chaosMs: 40000, settleMs: 60000 }

expect: { verdict: holds, regressionOf: workloads/lifecycle/attachments-follow-pods, variations: 0 }

# Source: kubernetes pkg/volume/csi/csi_attacher.go, waitForVolumeAttachmentWithLister
