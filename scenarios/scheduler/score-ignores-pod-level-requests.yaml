# With the new pod, a quarter of the small node would be free, and two thirds of the large one.
title: A pod with pod-level requests can go to a small, empty node or to a large one with a pod
suite: scheduler
component: scheduler

system:
  nodes: 0
  objects:
    - apiVersion: v1
      kind: Node
      metadata: { name: small }
      status: { allocatable: { cpu: "4", memory: 4Gi, pods: "20" } }
    - apiVersion: v1
      kind: Node
      metadata: { name: large }
      status: { allocatable: { cpu: "16", memory: 16Gi, pods: "20" } }
    - apiVersion: v1
      kind: Pod
      metadata: { name: running }
      spec:
        nodeName: large
        containers: [{ name: main, image: "app:v1", resources: { requests: { cpu: "2", memory: 2Gi } } }]
    - apiVersion: v1
      kind: Pod
      metadata: { name: new }
      spec:
        resources: { requests: { cpu: "3", memory: 3Gi } }
        containers: [{ name: main, image: "app:v1" }]

phases: { chaosMs: 50 }

expect:
  verdict: violated
  finding: score-ignores-pod-level-requests
  property: scheduler/decisions-are-the-naive-ones
