# The end of the victim requeues the terminating preemptor. It is skipped, and then counts as a pod without labels.
title: A pod waits because of a nominated pod, which the queue then drops
suite: scheduler
module: seatrial:real?suite=scheduler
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
      metadata: { name: preemptor, labels: { app: web }, finalizers: [example.com/hold] }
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
  - { kind: delete, atMs: 1200, resource: pods, name: preemptor, wait: false }
  - { kind: delete, atMs: 1300, resource: pods, name: victim, gracePeriodSeconds: 0 }

phases: { chaosMs: 9400 }

expect:
  verdict: violated
  finding: nominated-pod-changes
  property: scheduler/waiting-pods-fit-nowhere
