title: Two pods on a node have one host port, and a third pod wants it
suite: scheduler
module: seatrial:real?suite=scheduler
component: scheduler

system:
  nodes: 0
  objects:
    - apiVersion: v1
      kind: Node
      metadata: { name: node-1 }
      status:
        allocatable: { cpu: "4", memory: 4Gi, pods: "20" }
    - apiVersion: v1
      kind: Pod
      metadata: { name: minor }
      spec:
        nodeName: node-1
        priority: 0
        containers: [{ name: main, image: "app:v1", ports: [{ containerPort: 80, hostPort: 80 }] }]
    - apiVersion: v1
      kind: Pod
      metadata: { name: major }
      spec:
        nodeName: node-1
        priority: 10
        containers: [{ name: main, image: "app:v1", ports: [{ containerPort: 80, hostPort: 80 }] }]
    - apiVersion: v1
      kind: Pod
      metadata: { name: new }
      spec:
        priority: 5
        containers: [{ name: main, image: "app:v1", ports: [{ containerPort: 80, hostPort: 80 }] }]

phases: { chaosMs: 50 }

expect:
  verdict: violated
  finding: host-port-of-two-pods
  property: scheduler/victims-are-needed
