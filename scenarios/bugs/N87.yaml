id: N87
title: A disk leaves its node as soon as its pod is gone, although the program still runs
suite: control-plane
source: kubernetes pkg/controller/volume/attachdetach/reconciler/reconciler.go, reconcile, without the check of MountedByNode
violates: [node/disks-stay-while-used, workloads/lifecycle/attachments-follow-pods]
faults: none
properties: [node/disks-stay-while-used]
edits:
  - file: models/controllers/attach-detach/index.ts
    find: 'if (node !== null && !isInUse(node, volume)) return true;'
    replace: 'if (node !== null && (isReady(node) || !isInUse(node, volume))) return true;'
# A person deletes the pod by force, so that it is gone before its container.
focus:
  system:
    masters: 1
    nodes: 3
    nodeOverrides: []
    config: { controllers: { persistentvolume-attach-detach: { attachUs: 500000, detachUs: 500000 } } }
    images: [{ image: "stubborn:*", ignoresSigterm: true }]
    objects:
      - apiVersion: storage.k8s.io/v1
        kind: StorageClass
        metadata: { name: disk }
        provisioner: csi.example.com
      - apiVersion: apps/v1
        kind: StatefulSet
        metadata: { name: db, namespace: default }
        spec:
          replicas: 1
          serviceName: db
          selector: { matchLabels: { app: db } }
          template:
            metadata: { labels: { app: db } }
            spec: { terminationGracePeriodSeconds: 10, containers: [{ name: main, image: "stubborn:v1" }] }
          volumeClaimTemplates:
            - metadata: { name: data }
              spec: { storageClassName: disk, accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
  workload: 
    - { kind: delete, atMs: 50000, resource: pods, name: db-0, gracePeriodSeconds: 0, wait: false }
  faults: []
  phases: { chaosMs: 60000, stayDown: [] }
