title: A StatefulSet that deletes its claims when it scales down is scaled up again while its pod terminates
suite: control-plane
module: seatrial:real?suite=control-plane

system:
  masters: 1
  nodes: 1
  objects:
    - { apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: { name: disk }, provisioner: csi.example.com }
    - apiVersion: apps/v1
      kind: StatefulSet
      metadata: { name: db }
      spec:
        replicas: 1
        serviceName: db
        selector: { matchLabels: { app: db } }
        persistentVolumeClaimRetentionPolicy: { whenScaled: Delete }
        template:
          metadata: { labels: { app: db } }
          spec: { containers: [{ name: main, image: "app:v1" }] }
        volumeClaimTemplates:
          - metadata: { name: data }
            spec: { accessModes: [ReadWriteOnce], storageClassName: disk, resources: { requests: { storage: 1Gi } } }

workload:
  - { kind: scale, atMs: 12000, resource: statefulsets, name: db, replicas: 0 }
  - { kind: scale, atMs: 12050, resource: statefulsets, name: db, replicas: 1 }

phases: { chaosMs: 20000, settleMs: 40000 }

expect:
  verdict: violated
  finding: statefulset-waits-for-a-gone-claim
  property: workloads/apps/idle-statefulsets-are-done
