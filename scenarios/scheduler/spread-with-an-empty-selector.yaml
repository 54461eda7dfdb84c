# The large node has the better score, but already has a pod.
title: A pod must spread evenly with all pods of its namespace
suite: scheduler
component: scheduler

system:
  nodes: 0
  objects:
    - apiVersion: v1
      kind: Node
      metadata: { name: small, labels: { kubernetes.io/hostname: small } }
      status:
        allocatable: { cpu: "2", memory: 4Gi, pods: "20" }
    - apiVersion: v1
      kind: Node
      metadata: { name: large, labels: { kubernetes.io/hostname: large } }
      status:
        allocatable: { cpu: "16", memory: 4Gi, pods: "20" }
    - apiVersion: v1
      kind: Pod
      metadata: { name: running }
      spec:
        nodeName: large
        containers: [{ name: main, image: "app:v1" }]
    - apiVersion: v1
      kind: Pod
      metadata: { name: new }
      spec:
        topologySpreadConstraints:
          - { maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: DoNotSchedule, labelSelector: {} }
        containers: [{ name: main, image: "app:v1", resources: { requests: { cpu: "1" } } }]

phases: { chaosMs: 50 }

expect:
  verdict: violated
  property: scheduler/skew-within-bounds
  finding: kubernetes-141340
