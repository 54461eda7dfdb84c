id: N51
title: A StatefulSet sets the owner of claims only when their pod is ready
suite: control-plane
source: next to kubernetes#142130
violates: [workloads/claims-have-their-owner, workloads/apps/statefulset-changes-are-justified]
faults: none
properties: [workloads/claims-have-their-owner]
edits:
  - file: models/controllers/statefulset/plan.ts
    find: |2
          createMissingClaims(planner, pod);
          fixClaims(planner, pod);
    replace: |2
          createMissingClaims(planner, pod);
# A pod never becomes ready, in a set whose claims are deleted with it.
focus:
  system:
    images: [{ image: "missing:*", pullFails: true }]
    objects:
      - apiVersion: storage.k8s.io/v1
        kind: StorageClass
        metadata: { name: fast }
        provisioner: csi.example.com
      - apiVersion: apps/v1
        kind: StatefulSet
        metadata: { name: db, namespace: default }
        spec:
          replicas: 2
          serviceName: db
          selector: { matchLabels: { app: db } }
          persistentVolumeClaimRetentionPolicy: { whenDeleted: Delete, whenScaled: Retain }
          template:
            metadata: { labels: { app: db } }
            spec: { containers: [{ name: main, image: "missing:v1" }] }
          volumeClaimTemplates:
            - metadata: { name: data }
              spec: { storageClassName: fast, accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
  workload: []
  faults: []
  phases: { chaosMs: 25000, stayDown: [] }
