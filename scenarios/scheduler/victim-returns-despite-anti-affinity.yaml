# The node has room for the victim's replacement, which is bound there while the victim still terminates.
title: A pod preempts the pod of a ReplicaSet that its anti-affinity selects
suite: scheduler

system:
  masters: 1
  nodes: 1
  zones: 1
  objects:
    - { apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: { name: high }, value: 100 }
    - apiVersion: apps/v1
      kind: ReplicaSet
      metadata: { name: web }
      spec:
        selector: &web { matchLabels: { app: web } }
        template:
          metadata: { labels: { app: web } }
          spec:
            containers: &containers [{ name: main, image: "app:v1" }]

workload:
  - kind: apply
    atMs: 12000
    objects:
      - apiVersion: v1
        kind: Pod
        metadata: { name: preemptor }
        spec:
          priorityClassName: high
          containers: *containers
          affinity:
            podAntiAffinity:
              requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey: kubernetes.io/hostname, labelSelector: *web }]

phases: { chaosMs: 15000, settleMs: 90000 }

expect:
  verdict: violated
  finding: victim-returns-despite-anti-affinity
  property: scheduler/bound-pods-passed-filters
  reached: [scheduler/sometimes/preempted]
