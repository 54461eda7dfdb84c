# A pod of a StatefulSet cannot pull its image. A person deletes its claim, which stays while the pod exists, and then
# corrects the image.
title: A StatefulSet never replaces a pending pod whose claim is being deleted
suite: control-plane

system:
  masters: 1
  nodes: 1
  images: [{ image: "missing:*", pullFails: true }]
  objects:
    - { apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: { name: fast }, provisioner: csi.example.com }
    - apiVersion: apps/v1
      kind: StatefulSet
      metadata: { name: db, namespace: default }
      spec:
        replicas: 1
        serviceName: db
        podManagementPolicy: Parallel
        selector: { matchLabels: { app: db } }
        template:
          metadata: { labels: { app: db } }
          spec: { containers: [{ name: main, image: "missing:v1" }] }
        volumeClaimTemplates:
          - metadata: { name: data }
            spec: { storageClassName: fast, accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }

workload:
  - { kind: delete, atMs: 15000, resource: persistentvolumeclaims, name: data-db-0, wait: false }
  - { kind: setImage, atMs: 17000, resource: statefulsets, name: db, container: main, image: "app:v2" }

phases: { chaosMs: 20000, settleMs: 60000 }

expect:
  verdict: violated
  property: workloads/statefulsets-converge
  finding: pending-pod-and-its-claim-wait
