# The first node is full. Without its label, the old pod is in no zone, so the new one may be the first of its kind.
title: A pod waits for others of its kind until the node of the last of them loses its zone
suite: scheduler
component: scheduler

system:
  nodes: 0
  objects:
    - apiVersion: v1
      kind: Node
      metadata: { name: node-1, labels: { topology.kubernetes.io/zone: zone-1 } }
      status: { allocatable: { cpu: "1", memory: 1Gi, pods: "1" } }
    - apiVersion: v1
      kind: Node
      metadata: { name: node-2, labels: { topology.kubernetes.io/zone: zone-2 } }
      status: { allocatable: { cpu: "1", memory: 1Gi, pods: "20" } }
    - apiVersion: v1
      kind: Pod
      metadata: { name: old, labels: { app: a } }
      spec: { nodeName: node-1, containers: [{ name: main, image: "app:v1" }] }
    - apiVersion: v1
      kind: Pod
      metadata: { name: new, labels: { app: a } }
      spec:
        containers: [{ name: main, image: "app:v1" }]
        affinity:
          podAffinity:
            requiredDuringSchedulingIgnoredDuringExecution:
              - { topologyKey: topology.kubernetes.io/zone, labelSelector: { matchLabels: { app: a } } }

workload:
  - { kind: patch, atMs: 1200, resource: nodes, name: node-1, patch: { metadata: { labels: { topology.kubernetes.io/zone: null } } } }

phases: { chaosMs: 9400 }

expect:
  verdict: violated
  finding: kubernetes-141354
  property: scheduler/waiting-pods-fit-nowhere
