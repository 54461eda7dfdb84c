# Only the running pod is in the way. The terminating one is chosen instead, whose removal lowers the count by mistake.
title: A pod with a spread constraint preempts on a node with a terminating pod of its kind
suite: scheduler

system:
  masters: 1
  nodes: 1
  zones: 1
  images: [{ image: "stubborn:*", ignoresSigterm: true }]
  objects:
    - { apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: { name: high }, value: 100 }
    - apiVersion: v1
      kind: Pod
      metadata: { name: running, labels: { app: web } }
      spec:
        containers: [{ name: main, image: "app:v1" }]

workload:
  - kind: apply
    atMs: 6000
    objects:
      - apiVersion: v1
        kind: Pod
        metadata: { name: leaving, labels: { app: web } }
        spec:
          containers: [{ name: main, image: "stubborn:v1" }]
  - kind: apply
    atMs: 8000
    objects:
      - apiVersion: v1
        kind: Pod
        metadata: { name: waiting, labels: { app: web } }
        spec:
          topologySpreadConstraints:
            - maxSkew: 1
              topologyKey: kubernetes.io/hostname
              whenUnsatisfiable: DoNotSchedule
              labelSelector: { matchLabels: { app: web } }
              minDomains: 2
          containers: [{ name: main, image: "app:v1" }]
  - { kind: delete, atMs: 10000, resource: pods, name: leaving, wait: false }
  - kind: apply
    atMs: 11000
    objects:
      - apiVersion: v1
        kind: Pod
        metadata: { name: new, labels: { app: web } }
        spec:
          priorityClassName: high
          topologySpreadConstraints:
            - maxSkew: 1
              topologyKey: kubernetes.io/hostname
              whenUnsatisfiable: DoNotSchedule
              labelSelector: { matchLabels: { app: web } }
              minDomains: 2
          containers: [{ name: main, image: "app:v1" }]

phases: { chaosMs: 20000 }

expect:
  verdict: violated
  finding: preemption-counts-terminating-pods
  property: scheduler/victims-are-needed
  reached: [scheduler/sometimes/refused-for-spread]
