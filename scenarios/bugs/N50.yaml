id: N50
title: A deleted claim is gone while a completed pod still uses it
suite: control-plane
source: kubernetes#65552
violates: [workloads/claims-in-use-stay, workloads/lifecycle/volumes-are-reclaimed-by-policy]
faults: none
properties: [workloads/claims-in-use-stay]
edits:
  - file: models/controllers/volume-binding/protection.ts
    find: |2
        if ((pod.spec.nodeName ?? "") === "") return false;
    replace: |2
        if ((pod.spec.nodeName ?? "") === "" || ["Succeeded", "Failed"].includes(pod.status?.phase ?? "")) return false;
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
