# The small pod fits beside the terminating victim, but not beside the preemptor too, which then goes to the other node.
title: A pod waits because of a nominated pod, which is then bound to another node
suite: scheduler

system:
  masters: 1
  nodes: 2
  zones: 1
  config: { scheduler: { unschedulableFlushMs: 6000, flushEveryMs: 1000 } }
  images: [{ image: "stubborn:*", ignoresSigterm: true }]
  objects:
    - { apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: { name: high }, value: 100 }
    - apiVersion: v1
      kind: Pod
      metadata: { name: victim }
      spec:
        nodeName: node-1
        containers: [{ name: main, image: "stubborn:v1", resources: { requests: { cpu: "3" } } }]

workload:
  - { kind: cordon, atMs: 6000, node: node-2 }
  - kind: apply
    atMs: 7000
    objects:
      - apiVersion: v1
        kind: Pod
        metadata: { name: preemptor }
        spec:
          priorityClassName: high
          containers: [{ name: main, image: "app:v1", resources: { requests: { cpu: "4" } } }]
  - kind: apply
    atMs: 8000
    objects:
      - apiVersion: v1
        kind: Pod
        metadata: { name: small }
        spec:
          nodeSelector: { kubernetes.io/hostname: node-1 }
          containers: [{ name: main, image: "app:v1", resources: { requests: { cpu: "1" } } }]
  - { kind: uncordon, atMs: 10000, node: node-2 }

phases: { chaosMs: 20000 }

expect:
  verdict: violated
  finding: room-of-a-pod-bound-elsewhere
  property: scheduler/waiting-pods-fit-nowhere
  reached: [scheduler/sometimes/bound-elsewhere-than-nominated]
