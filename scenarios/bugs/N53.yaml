id: N53
title: A volume is released while its claim is being deleted and a pod still uses it
suite: control-plane
source: kubernetes#23886, kubernetes#50521
violates: [workloads/claimed-volumes-stay, workloads/lifecycle/volumes-are-reclaimed-by-policy]
faults: none
properties: [workloads/claimed-volumes-stay]
edits:
  - file: models/controllers/volume-binding/volumes.ts
    find: |2
        if (claim !== null && claim.metadata.uid === claimRef.uid) return withClaim(turn, volume, claim);
    replace: |2
        if (claim !== null && claim.metadata.deletionTimestamp !== undefined) return release(turn, volume);
        if (claim !== null && claim.metadata.uid === claimRef.uid) return withClaim(turn, volume, claim);
focus:
  system:
    images: [{ image: "job:*", exitsAfterMs: 2000 }]
    objects:
      - apiVersion: storage.k8s.io/v1
        kind: StorageClass
        metadata: { name: fast }
        provisioner: csi.example.com
      - apiVersion: v1
        kind: PersistentVolumeClaim
        metadata: { name: data, namespace: default }
        spec: { storageClassName: fast, accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
      - apiVersion: v1
        kind: Pod
        metadata: { name: done, namespace: default }
        spec:
          restartPolicy: Never
          containers: [{ name: main, image: "job:v1" }]
          volumes: [{ name: data, persistentVolumeClaim: { claimName: data } }]
  workload:
    - { kind: delete, resource: persistentvolumeclaims, namespace: default, name: data, atMs: 30000, session: 0 }
  phases: { chaosMs: 40000, stayDown: [] }
