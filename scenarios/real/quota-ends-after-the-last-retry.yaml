title: A quota refuses the ReplicaSet of a new Deployment for four minutes
suite: control-plane
module: seatrial:real?suite=control-plane

system:
  masters: 1
  nodes: 1
  objects:
    - { apiVersion: v1, kind: ResourceQuota, metadata: { name: none }, spec: { hard: { count/replicasets.apps: "0" } } }

workload:
  - kind: create
    atMs: 8000
    objects:
      - apiVersion: apps/v1
        kind: Deployment
        metadata: { name: web }
        spec:
          selector: { matchLabels: { app: web } }
          template:
            metadata: { labels: { app: web } }
            spec: { containers: [{ name: main, image: "app:v1" }] }
  - { kind: delete, atMs: 250000, resource: resourcequotas, name: none }

phases: { chaosMs: 260000 }

expect:
  verdict: violated
  finding: deployment-is-given-up
  property: workloads/apps/idle-deployments-are-done
