# With nodeAffinityPolicy Honor, any label of a node may decide whether it counts. The hint only compares topology keys.
title: The emptiest node is too small for a pod, and then stops matching its node selector
suite: scheduler

system:
  masters: 1
  nodes: 2
  zones: 1
  nodeOverrides:
    - { name: node-1, labels: { pool: a } }
    - { name: node-2, cpu: "1", labels: { pool: a } }
  objects:
    - apiVersion: v1
      kind: Pod
      metadata: { name: old, labels: { app: web } }
      spec:
        nodeName: node-1
        containers: [{ name: main, image: "app:v1" }]

workload:
  - kind: apply
    atMs: 8000
    objects:
      - apiVersion: v1
        kind: Pod
        metadata: { name: new, labels: { app: web } }
        spec:
          nodeSelector: { pool: a }
          topologySpreadConstraints:
            - maxSkew: 1
              topologyKey: kubernetes.io/hostname
              whenUnsatisfiable: DoNotSchedule
              labelSelector: { matchLabels: { app: web } }
          containers: [{ name: main, image: "app:v1", resources: { requests: { cpu: "2" } } }]
  - { kind: label, atMs: 10000, resource: nodes, namespace: "", name: node-2, values: { pool: b } }

phases: { chaosMs: 20000 }

expect:
  verdict: violated
  finding: spread-after-a-node-is-excluded
  property: scheduler/waiting-pods-fit-nowhere
  reached: [scheduler/sometimes/refused-for-spread]
