# The new pod cannot start, so both sets have replicas. Then the strategy and the size change together. Each sync takes
# this for scaling, which does nothing for Recreate with several sets, and never comes to the rollout.
title: A Deployment gets the strategy Recreate and another size during a rolling update
suite: control-plane

system:
  masters: 1
  nodes: 1
  images: [{ image: "missing:*", pullFails: true }]
  objects:
    - apiVersion: apps/v1
      kind: Deployment
      metadata: { name: web }
      spec:
        replicas: 2
        selector: { matchLabels: { app: web } }
        template: { metadata: { labels: { app: web } }, spec: { containers: [{ name: main, image: "app:v1" }] } }

workload:
  - { kind: setImage, atMs: 12000, resource: deployments, name: web, image: "missing:v1" }
  - kind: patch
    atMs: 14000
    resource: deployments
    name: web
    type: merge
    patch: { spec: { replicas: 3, strategy: { type: Recreate, rollingUpdate: null } } }
  - { kind: setImage, atMs: 16000, resource: deployments, name: web, image: "app:v2" }

phases: { chaosMs: 18000, settleMs: 90000 }

expect:
  verdict: violated
  property: workloads/apps/idle-deployments-are-done
