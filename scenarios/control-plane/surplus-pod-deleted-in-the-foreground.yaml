# The set is scaled down, so its last pod becomes the owner of its claim. While that pod terminates, a person deletes it in the
# foreground. A foreground deletion of the set can do the same.
title: A surplus pod of a StatefulSet and its claim are never removed
suite: control-plane

system:
  masters: 1
  nodes: 1
  images: [{ image: "stubborn:*", ignoresSigterm: true }]
  objects:
    - { apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: { name: fast }, provisioner: csi.example.com }
    - apiVersion: apps/v1
      kind: StatefulSet
      metadata: { name: db, namespace: default }
      spec:
        replicas: 2
        serviceName: db
        selector: { matchLabels: { app: db } }
        persistentVolumeClaimRetentionPolicy: { whenDeleted: Retain, whenScaled: Delete }
        template:
          metadata: { labels: { app: db } }
          spec: { terminationGracePeriodSeconds: 10, containers: [{ name: main, image: "stubborn:v1" }] }
        volumeClaimTemplates:
          - metadata: { name: data }
            spec: { storageClassName: fast, accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }

workload:
  - { kind: scale, atMs: 20000, resource: statefulsets, name: db, replicas: 1 }
  - { kind: delete, atMs: 21000, resource: pods, name: db-1, propagation: Foreground, gracePeriodSeconds: 3, wait: false }

phases: { chaosMs: 25000, settleMs: 60000 }

expect:
  verdict: violated
  property: workloads/statefulsets-converge
  finding: surplus-pod-and-its-claim-wait
