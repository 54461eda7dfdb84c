# The template of the victim names its node, so each replacement runs there without the scheduler, and takes the room that
# was kept for the nominated pod. Kubernetes intends that, and the preemptions never end.
title: A preemptor stays nominated while its victims return without the scheduler
suite: scheduler

system:
  masters: 1
  nodes: 1
  node: { cpu: "2" }
  objects:
    - { apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: { name: low }, value: -10 }
    - apiVersion: apps/v1
      kind: DaemonSet
      metadata: { name: agent, namespace: default }
      spec:
        selector: { matchLabels: { app: agent } }
        template:
          metadata: { labels: { app: agent } }
          spec:
            nodeName: node-1
            priorityClassName: low
            containers: [{ name: main, image: "app:v1", resources: { requests: { cpu: "1" } } }]

workload:
  - kind: create
    atMs: 10000
    objects:
      - apiVersion: v1
        kind: Pod
        metadata: { name: large, namespace: default }
        spec: { containers: [{ name: main, image: "app:v1", resources: { requests: { cpu: 1500m } } }] }

phases: { chaosMs: 15000, settleMs: 60000 }

expect:
  verdict: holds
  excused: true
  reached: [scheduler/sometimes/preempted]
