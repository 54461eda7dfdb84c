# The last victim is preempted after the deletion of the first. By then, its replacement is bound to the other node.
title: The scheduler deletes the replacement of a victim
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
      kind: Node
      metadata: { name: node-2, labels: { kubernetes.io/hostname: node-2 } }
      status: { allocatable: { cpu: 500m, memory: 1Gi, pods: "20" } }
    - apiVersion: v1
      kind: Pod
      metadata: { name: first-victim }
      spec: { nodeName: node-1, priority: 1, containers: [{ name: main, image: "app:v1", resources: { requests: { cpu: 500m } } }] }
    - apiVersion: v1
      kind: Pod
      metadata: { name: victim }
      spec: { nodeName: node-1, containers: [{ name: main, image: "app:v1", resources: { requests: { cpu: 500m } } }] }
    - apiVersion: v1
      kind: Pod
      metadata: { name: preemptor }
      spec: { priority: 10, containers: [{ name: main, image: "app:v1", resources: { requests: { cpu: "1" } } }] }

workload:
  - { kind: delete, atMs: 300, resource: pods, name: victim, gracePeriodSeconds: 0 }
  - kind: create
    atMs: 600
    objects:
      - apiVersion: v1
        kind: Pod
        metadata: { name: victim }
        spec: { containers: [{ name: main, image: "app:v1", resources: { requests: { cpu: 500m } } }] }

faults:
  - { kind: clog, atMs: 0, durationMs: 1000, from: scheduler-1, to: api-1, messages: [apiCall delete pods] }

phases: { chaosMs: 9400 }

expect:
  verdict: violated
  finding: replacement-of-a-victim-is-deleted
  property: scheduler/requests-follow-decisions
