id: K77
title: An operator deletes a claim only if it has seen the deletion of its pod
suite: control-plane
source: cassandra-operator#398
violates: [workloads/operator-databases-converge, workloads/lifecycle/operator-steps-are-justified]
faults: crash of the operator, delayed watch
properties: [workloads/operator-databases-converge]
edits:
  - file: models/controllers/database-operator/plan.ts
    find: |2
        const isOver = pod === undefined;
    replace: |2
        const isOver = pod !== undefined && isDeleting(pod);
# Most runs have no operator, and the crash must come while a pod is being deleted.
focus:
  system:
    masters: 1
    nodes: 2
    etcd: stacked
    etcdMembers: 0
    nodeOverrides: []
    config: { controllers: { database-operator: {} } }
    objects:
      - apiVersion: storage.k8s.io/v1
        kind: StorageClass
        metadata: { name: disk }
        provisioner: example.com/disk
      - apiVersion: example.com/v1
        kind: Database
        metadata: { name: orders, namespace: default }
        spec: { replicas: 2, image: "app:v1", storage: 1Gi }
  workload:
    - { kind: patch, atMs: 14000, resource: databases.example.com, name: orders, type: merge, patch: { spec: { replicas: 1 } } }
  faults:
    - kind: kill
      atMs: 13500
      on: { process: controller-manager-1, effect: send, detail: apiCall delete pods, edge: after }
      target: self
      downMs: 12000
  phases: { chaosMs: 30000, stayDown: [] }
