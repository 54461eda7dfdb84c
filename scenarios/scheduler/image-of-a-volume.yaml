title: One of two nodes has the image that a pod mounts as a volume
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
        images: [{ names: ["data:v1"], sizeBytes: 1000000000 }]
    - apiVersion: v1
      kind: Node
      metadata: { name: node-2, labels: { kubernetes.io/hostname: node-2 } }
      status:
        allocatable: { cpu: "4", memory: 4Gi, pods: "20" }
    - apiVersion: v1
      kind: Pod
      metadata: { name: new }
      spec:
        volumes: [{ name: data, image: { reference: "data:v1" } }]
        containers: [{ name: main, image: "app:v1" }]

phases: { chaosMs: 50 }

expect:
  verdict: violated
  property: scheduler/scores-are-exact
  finding: kubernetes-138951
