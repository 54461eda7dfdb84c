# The leader pauses just before it sends the creation of a claim. Its successor finishes the deletion of the database.
title: An operator deletes a claim that a former leader creates after the database is gone
suite: control-plane

system:
  masters: 2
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
  - { kind: delete, atMs: 18000, resource: databases.example.com, name: orders, wait: false }

faults:
  - kind: pause
    atMs: 15000
    durationMs: 50000
    on: { effect: send, detail: apiCall create persistentvolumeclaims, nth: 1, edge: before }
    target: self

phases: { chaosMs: 70000, settleMs: 60000 }

expect: { regressionOf: workloads/operator-databases-converge, variations: 0 }
