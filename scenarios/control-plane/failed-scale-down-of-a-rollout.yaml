title: The request that scales the old ReplicaSet of a rolling update down is refused
suite: control-plane
component: deployment

system:
  objects:
    - apiVersion: apps/v1
      kind: Deployment
      metadata: { name: web, annotations: &second { deployment.kubernetes.io/revision: "2" } }
      spec:
        selector: &selector { matchLabels: { app: web } }
        template: &template
          metadata: { labels: { app: web } }
          spec: { containers: [{ name: main, image: "app:v2" }] }
      status:
        observedGeneration: 1
        replicas: 2
        updatedReplicas: 1
        readyReplicas: 2
        availableReplicas: 2
        conditions:
          - type: Available
            status: "True"
            reason: MinimumReplicasAvailable
            message: Deployment has minimum availability.
            lastUpdateTime: &start "2026-01-01T00:00:00Z"
            lastTransitionTime: *start
          - { type: Progressing, status: "True", reason: ReplicaSetUpdated, lastUpdateTime: *start, lastTransitionTime: *start }
    - apiVersion: apps/v1
      kind: ReplicaSet
      metadata:
        name: web-old
        labels: { app: web }
        annotations: { deployment.kubernetes.io/revision: "1" }
        ownerReferences: &owners [{ apiVersion: apps/v1, kind: Deployment, name: web, uid: deployment-web, controller: true }]
      spec:
        selector: *selector
        template:
          metadata: { labels: { app: web } }
          spec: { containers: [{ name: main, image: "app:v1" }] }
      status: &available { observedGeneration: 1, replicas: 1, readyReplicas: 1, availableReplicas: 1 }
    - apiVersion: apps/v1
      kind: ReplicaSet
      metadata: { name: web-new, labels: { app: web }, annotations: *second, ownerReferences: *owners }
      spec: { selector: *selector, template: *template }
      status: *available

faults:
  - kind: refuse
    atMs: 0
    on: { process: controller-manager-1, effect: send, detail: apiCall update replicasets, edge: before }
    from: controller-manager-1
    to: api-1
    durationMs: 0

phases: { chaosMs: 2100 }

expect:
  verdict: violated
  property: workloads/batch/failed-syncs-are-retried
  finding: kubernetes-142650
