# GetTerminatingReplicaCountForReplicaSets gives no sum then, so the Deployment's status lacks the field too.
title: One ReplicaSet of a Deployment reports a terminating pod, and the other has no status.terminatingReplicas
suite: control-plane
module: seatrial:real?suite=control-plane
component: deployment

system:
  nodes: 1
  objects:
    - apiVersion: apps/v1
      kind: Deployment
      metadata: { name: web }
      spec:
        replicas: 0
        selector: &selector { matchLabels: { app: web } }
        template: &template
          metadata: { labels: { app: web } }
          spec: { containers: [{ name: main, image: "app:v2" }] }
    - apiVersion: apps/v1
      kind: ReplicaSet
      metadata: { name: web-old, labels: { app: web } }
      spec:
        replicas: 0
        selector: *selector
        template:
          metadata: { labels: { app: web } }
          spec: { containers: [{ name: main, image: "app:v1" }] }
      status: { observedGeneration: 1, replicas: 0, terminatingReplicas: 1 }
    - apiVersion: apps/v1
      kind: ReplicaSet
      metadata: { name: web-new, labels: { app: web } }
      spec: { replicas: 0, selector: *selector, template: *template }
      status: { observedGeneration: 1, replicas: 0 }

phases: { chaosMs: 2100 }

expect: { verdict: holds, regressionOf: workloads/apps/statuses-match-the-view }
