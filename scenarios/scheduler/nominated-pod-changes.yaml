# The small pod fits beside the terminating victim, but avoids the first label of the preemptor.
title: A pod waits because of a nominated pod, which then gets another label
suite: scheduler
component: scheduler

system:
  nodes: 0
  objects:
    - apiVersion: v1
      kind: Node
      metadata: { name: node-1, labels: { kubernetes.io/hostname: node-1 } }
      status: { allocatable: { cpu: "1", memory: 1Gi, pods: "20" } }
    - apiVersion: v1
      kind: Pod
      metadata: { name: victim }
      spec: { nodeName: node-1, containers: [{ name: main, image: "app:v1", resources: { requests: { cpu: 500m } } }] }
    - apiVersion: v1
      kind: Pod
      metadata: { name: preemptor, labels: { app: web } }
      spec: { priority: 10, containers: [{ name: main, image: "app:v1", resources: { requests: { cpu: "1" } } }] }
    - apiVersion: v1
      kind: Pod
      metadata: { name: small }
      spec:
        containers: [{ name: main, image: "app:v1" }]
        affinity:
          podAntiAffinity:
            requiredDuringSchedulingIgnoredDuringExecution:
              - { topologyKey: kubernetes.io/hostname, labelSelector: { matchLabels: { app: web } } }

workload:
  - { kind: label, atMs: 1200, resource: pods, name: preemptor, values: { app: other } }

phases: { chaosMs: 9400 }

expect:
  verdict: violated
  finding: nominated-pod-changes
  property: scheduler/waiting-pods-fit-nowhere
