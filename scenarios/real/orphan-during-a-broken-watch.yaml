# The events of Secrets are held back. So the collector learns of the dependent only after its owner has gone.
title: An owner is deleted with the policy Orphan before the garbage collector has seen its dependent
suite: control-plane
module: seatrial:real?suite=control-plane

system:
  masters: 1
  nodes: 1
  objects:
    - { apiVersion: v1, kind: ConfigMap, metadata: { name: owner } }

workload:
  - kind: create
    atMs: 8000
    objects:
      - apiVersion: v1
        kind: Secret
        metadata:
          name: dependent
          ownerReferences: [{ apiVersion: v1, kind: ConfigMap, name: owner, uid: uidOf/configmaps/default/owner }]
  - { kind: delete, atMs: 9000, resource: configmaps, name: owner, propagation: Orphan }

faults:
  - kind: clog
    atMs: 7000
    from: api-1
    to: controller-manager-1
    messages: [apiWatchEvents secrets]
    durationMs: 3000

phases: { chaosMs: 12000 }

expect:
  verdict: violated
  finding: kubernetes-26120
  property: workloads/orphans-are-kept
