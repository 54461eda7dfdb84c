# The protected pod has the lower priority, so it is the victim unless its budget counts.
title: A preemptor can choose between two victims, of which one has a budget for its whole namespace
suite: scheduler
component: scheduler

system:
  nodes: 0
  objects:
    - apiVersion: v1
      kind: Node
      metadata: { name: node-1, labels: { kubernetes.io/hostname: node-1 } }
      status:
        allocatable: { cpu: "4", memory: 4Gi, pods: "20" }
    - apiVersion: v1
      kind: Node
      metadata: { name: node-2, labels: { kubernetes.io/hostname: node-2 } }
      status:
        allocatable: { cpu: "4", memory: 4Gi, pods: "20" }
    - apiVersion: policy/v1
      kind: PodDisruptionBudget
      metadata: { name: all }
      spec: { maxUnavailable: 0, selector: {} }
      status: { disruptionsAllowed: 0 }
    - apiVersion: v1
      kind: Pod
      metadata: { name: protected, labels: { app: web } }
      spec:
        nodeName: node-1
        priority: 1
        containers: [{ name: main, image: "app:v1", resources: { requests: { cpu: "3" } } }]
    - apiVersion: v1
      kind: Pod
      metadata: { name: unprotected, namespace: other }
      spec:
        nodeName: node-2
        priority: 2
        containers: [{ name: main, image: "app:v1", resources: { requests: { cpu: "3" } } }]
    - apiVersion: v1
      kind: Pod
      metadata: { name: new }
      spec:
        priority: 10
        containers: [{ name: main, image: "app:v1", resources: { requests: { cpu: "3" } } }]

phases: { chaosMs: 50 }

expect:
  verdict: violated
  property: scheduler/victims-are-needed
  finding: kubernetes-141785
