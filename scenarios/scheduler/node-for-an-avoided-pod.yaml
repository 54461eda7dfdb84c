# The pod has no affinity of its own, and the hint for nodes looks at nothing else.
title: A pod that others avoid waits for a zone without them, and a node moves to such a zone
suite: scheduler

system:
  masters: 1
  nodes: 2
  zones: 1
  objects:
    - apiVersion: v1
      kind: Pod
      metadata: { name: quiet }
      spec:
        nodeSelector: { kubernetes.io/hostname: node-1 }
        affinity:
          podAntiAffinity:
            requiredDuringSchedulingIgnoredDuringExecution:
              - { topologyKey: topology.kubernetes.io/zone, labelSelector: { matchLabels: { app: noisy } } }
        containers: [{ name: main, image: "app:v1" }]

workload:
  - kind: apply
    atMs: 8000
    objects:
      - apiVersion: v1
        kind: Pod
        metadata: { name: noisy, labels: { app: noisy } }
        spec:
          containers: [{ name: main, image: "app:v1" }]
  - kind: label
    atMs: 10000
    resource: nodes
    namespace: ""
    name: node-2
    values: { topology.kubernetes.io/zone: elsewhere }

phases: { chaosMs: 20000 }

expect:
  verdict: violated
  finding: node-for-an-avoided-pod
  property: scheduler/waiting-pods-fit-nowhere
  reached: [scheduler/sometimes/refused-for-anti-affinity]
