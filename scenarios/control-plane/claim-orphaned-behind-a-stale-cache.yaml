# A StatefulSet is deleted without its dependents, and created again while the controller manager gets the events of claims
# late. The controller leaves the claim to the earlier set, and nothing queues the new one when its cache catches up.
title: A claim has no owner although it is to be deleted with its StatefulSet
suite: control-plane

system:
  masters: 1
  nodes: 1
  objects:
    - { apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: { name: disk }, provisioner: csi.example.com }
    - &set
      apiVersion: apps/v1
      kind: StatefulSet
      metadata: { name: db, namespace: default }
      spec:
        replicas: 1
        serviceName: db
        selector: { matchLabels: { app: db } }
        persistentVolumeClaimRetentionPolicy: { whenDeleted: Delete }
        template:
          metadata: { labels: { app: db } }
          spec: { terminationGracePeriodSeconds: 1, containers: [{ name: main, image: "app:v1" }] }
        volumeClaimTemplates:
          - metadata: { name: data }
            spec: { accessModes: [ReadWriteOnce], storageClassName: disk, resources: { requests: { storage: 1Gi } } }

workload:
  - { kind: delete, atMs: 12000, resource: statefulsets, name: db, propagation: Orphan }
  - { kind: apply, atMs: 15000, objects: [*set] }

faults:
  - { kind: clog, atMs: 11900, durationMs: 5000, from: api-1, to: controller-manager-1, messages: [apiWatchEvents persistentvolumeclaims] }

phases: { chaosMs: 20000, settleMs: 40000 }

expect:
  verdict: violated
  property: workloads/claims-have-their-owner
  finding: statefulset-ignores-its-claims
