id: K78
title: An operator with an old cache deletes a claim that is in use
suite: control-plane
source: cassandra-operator#402
violates: [workloads/operator-spares-wanted-claims, workloads/lifecycle/operator-steps-are-justified]
faults: stale API server, crash of the operator
properties: [workloads/operator-spares-wanted-claims]
edits:
  - file: models/controllers/database-operator/plan.ts
    find: |2
        const isOver = pod === undefined;
    replace: |2
        const isOver = pod === undefined || isDeleting(pod);
  - file: models/controllers/database-operator/index.ts
    find: |2
        if (isDeleting(database)) return write(deletion("persistentvolumeclaims", step.claim));
    replace: |2
        if (step.claim !== undefined) return write(deletion("persistentvolumeclaims", step.claim));
  - file: models/controllers/database-operator/index.ts
    find: |2
        return deleteRequest(resource, metadata.namespace ?? "", metadata.name, { preconditions });
    replace: |2
        const options = resource === "pods" ? { preconditions } : {};
        return deleteRequest(resource, metadata.namespace ?? "", metadata.name, options);
# The cache of one API server is from a time when a pod was being deleted. The pod has been created again since, and then
# an operator starts with that server.
focus:
  system:
    masters: 3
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
        spec: { replicas: 2, image: "stubborn:v1", storage: 1Gi }
  workload:
    - { kind: patch, atMs: 14000, resource: databases.example.com, name: orders, type: merge, patch: { spec: { replicas: 1 } } }
    - { kind: patch, atMs: 16500, resource: databases.example.com, name: orders, type: merge, patch: { spec: { replicas: 2 } } }
  faults:
    - { kind: kill, atMs: 6000, target: controller-manager-2, downMs: 20000 }
    - kind: kill
      atMs: 13500
      on: { effect: send, detail: apiCall delete pods, edge: after }
      target: self
      downMs: 3000
    - { kind: partition, atMs: 15000, side: [m2], direction: both, durationMs: 35000 }
    - { kind: kill, atMs: 28000, target: controller-manager-1, downMs: 15000 }
    - { kind: kill, atMs: 28000, target: controller-manager-3, downMs: 15000 }
  phases: { chaosMs: 55000, stayDown: [] }
