# The events of the new pod are held back, and lost when the API server restarts. The next list does not show the pod.
title: An operator creates a pod again that came and went while its watch was broken
suite: control-plane

system:
  masters: 1
  nodes: 1
  config: { controllers: { database-operator: {} } }
  objects:
    - { apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: { name: disk }, provisioner: example.com/disk }
    - apiVersion: example.com/v1
      kind: Database
      metadata: { name: orders }
      spec: { replicas: 1, image: "app:v1", storage: 1Gi }

workload:
  - { kind: patch, atMs: 15100, resource: databases.example.com, name: orders, type: merge, patch: { spec: { replicas: 2 } } }
  - { kind: delete, atMs: 18000, resource: pods, name: orders-1, gracePeriodSeconds: 0, wait: false }

faults:
  - { kind: clog, atMs: 15000, from: api-1, to: controller-manager-1, messages: [apiWatchEvents pods], durationMs: 4000 }
  - { kind: kill, atMs: 18900, target: api-1, downMs: 200 }

phases: { chaosMs: 25000, settleMs: 60000 }

expect: { regressionOf: workloads/apps/idle-databases-are-done, variations: 0 }
