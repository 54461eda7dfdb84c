title: A pod avoids the pods of all other namespaces, and its only node has one of its own namespace
suite: scheduler
module: seatrial:real?suite=scheduler
component: scheduler

system:
  nodes: 0
  objects:
    - { apiVersion: v1, kind: Namespace, metadata: { name: default, labels: { team: a } } }
    - apiVersion: v1
      kind: Node
      metadata: { name: node-1, labels: { kubernetes.io/hostname: node-1 } }
      status:
        allocatable: { cpu: "4", memory: 4Gi, pods: "20" }
    - apiVersion: v1
      kind: Pod
      metadata: { name: running, labels: { app: web } }
      spec: { nodeName: node-1, containers: [{ name: main, image: "app:v1" }] }
    - apiVersion: v1
      kind: Pod
      metadata: { name: new }
      spec:
        containers: [{ name: main, image: "app:v1" }]
        affinity:
          podAntiAffinity:
            requiredDuringSchedulingIgnoredDuringExecution:
              - topologyKey: kubernetes.io/hostname
                labelSelector: { matchLabels: { app: web } }
                namespaceSelector: { matchExpressions: [{ key: team, operator: NotIn, values: [a] }] }

phases: { chaosMs: 50 }

expect:
  verdict: violated
  finding: kubernetes-141526
  property: scheduler/decisions-are-the-naive-ones
