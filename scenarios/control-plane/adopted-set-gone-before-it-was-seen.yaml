# A Deployment is deleted without its ReplicaSet. After a restart of the API server, the informer of ReplicaSets gets its
# new list later than that of Deployments. Between the two, a new Deployment adopts the set, and a user deletes the set.
title: A Deployment never replaces a ReplicaSet that it has adopted and lost while its watch was broken
suite: control-plane

system: { masters: 1, nodes: 1 }

workload:
  - kind: apply
    atMs: 6000
    objects: &deployment
      - apiVersion: apps/v1
        kind: Deployment
        metadata: { name: web }
        spec:
          replicas: 1
          selector: { matchLabels: { app: web } }
          template: { metadata: { labels: { app: web } }, spec: { containers: [{ name: main, image: "app:v1" }] } }
  - { kind: delete, atMs: 10000, resource: deployments, name: web, propagation: Orphan }
  - { kind: apply, atMs: 31000, objects: *deployment }
  - { kind: delete, atMs: 32000, resource: replicasets, name: web-* }

faults:
  - { kind: kill, atMs: 11900, target: api-1, downMs: 200 }
  - kind: clog
    atMs: 12000
    from: controller-manager-1
    to: api-1
    messages: [apiCall list replicasets]
    durationMs: 21000

phases: { chaosMs: 34000, settleMs: 60000 }

expect:
  verdict: violated
  finding: adopted-object-gone-before-it-was-seen
  property: workloads/apps/idle-deployments-are-done
