id: K76
title: An operator considers a resize finished when the claim has grown, and does not restart the instance
suite: control-plane
source: rabbitmq cluster-operator#782
violates: [workloads/operator-databases-converge, workloads/apps/idle-databases-are-done]
faults: crash of the operator
edits:
  - file: models/controllers/database-operator/plan.ts
    find: |2
        const isOld = isBehind(pod, claim) || pod.spec.containers[0]?.image !== spec.image;
    replace: |2
        const isOld = pod.spec.containers[0]?.image !== spec.image;
# Most runs have no operator, and the crash must come between two requests.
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
    - { kind: patch, atMs: 14000, resource: databases.example.com, name: orders, type: merge, patch: { spec: { storage: 2Gi } } }
  faults:
    - kind: kill
      atMs: 13500
      on: { effect: send, detail: apiCall update persistentvolumeclaims, edge: after }
      target: self
      downMs: 2000
  phases: { chaosMs: 20000, stayDown: [] }
