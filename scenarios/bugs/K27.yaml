id: K27
title: The next attempt of a pod still uses the volumes of the failed one
suite: scheduler
source: kubernetes#72013
violates: [scheduler/decisions-are-the-naive-ones]
faults: interleaving
properties: [scheduler/bound-pods-passed-filters, scheduler/decisions-are-the-naive-ones]
edits:
  - file: models/scheduler/binding.ts
    find: |2
        state.storage = [...toWrite, ...written].reduce(restored, state.storage);
    replace: ""
# A volume cannot be written, because the API server dies before the request arrives. By the next attempt, the node of that
# volume is cordoned, and another node with another volume is free.
focus:
  system:
    masters: 1
    nodes: 2
    zones: 2
    etcd: external
    etcdMembers: 1
    nodeOverrides: []
    objects:
      - apiVersion: storage.k8s.io/v1
        kind: StorageClass
        metadata: { name: zonal }
        provisioner: kubernetes.io/no-provisioner
        volumeBindingMode: WaitForFirstConsumer
      - apiVersion: v1
        kind: PersistentVolume
        metadata: { name: v1 }
        spec:
          capacity: { storage: 1Gi }
          accessModes: [ReadWriteOnce]
          storageClassName: zonal
          persistentVolumeReclaimPolicy: Retain
          hostPath: { path: /data }
          nodeAffinity:
            required:
              nodeSelectorTerms:
                - matchExpressions: [{ key: topology.kubernetes.io/zone, operator: In, values: [zone-1] }]
      - apiVersion: v1
        kind: PersistentVolume
        metadata: { name: v2 }
        spec:
          capacity: { storage: 1Gi }
          accessModes: [ReadWriteOnce]
          storageClassName: zonal
          persistentVolumeReclaimPolicy: Retain
          hostPath: { path: /data }
          nodeAffinity:
            required:
              nodeSelectorTerms:
                - matchExpressions: [{ key: topology.kubernetes.io/zone, operator: In, values: [zone-2] }]
      - apiVersion: v1
        kind: PersistentVolumeClaim
        metadata: { name: data, namespace: default }
        spec:
          storageClassName: zonal
          accessModes: [ReadWriteOnce]
          resources: { requests: { storage: 1Gi } }
  network: { loss: 0, duplicate: 0, reorder: 0 }
  workload:
    - { kind: cordon, atMs: 6000, node: node-2 }
    - kind: apply
      atMs: 8000
      objects:
        - apiVersion: v1
          kind: Pod
          metadata: { name: a, namespace: default }
          spec:
            containers: [{ name: main, image: "app:v1" }]
            volumes: [{ name: data, persistentVolumeClaim: { claimName: data } }]
    - { kind: cordon, atMs: 8700, session: 1, node: node-1 }
    - { kind: uncordon, atMs: 8700, session: 2, node: node-2 }
  faults:
    - { kind: clog, atMs: 7900, from: schedulerLeader, to: api-1, messages: [apiCall update persistentvolumes], durationMs: 2000 }
    - { kind: kill, atMs: 9300, target: api-1, downMs: 300 }
  phases: { chaosMs: 25000, stayDown: [] }
