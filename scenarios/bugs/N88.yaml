id: N88
title: A disk for one node at a time is attached to two
suite: control-plane
source: kubernetes pkg/controller/volume/attachdetach/reconciler/reconciler.go, attachDesiredVolumes, without IsMultiAttachAllowed
violates: [workloads/disks-have-one-node, workloads/lifecycle/attachments-follow-pods]
faults: none
properties: [workloads/disks-have-one-node]
edits:
  - file: models/controllers/attach-detach/index.ts
    find: 'return (spec.accessModes ?? []).some((mode) => mode === "ReadWriteMany" || mode === "ReadOnlyMany");'
    replace: 'return (spec.accessModes ?? []).length > 0;'
# A person deletes the pod by force, and its successor comes to another node while the program still runs.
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
