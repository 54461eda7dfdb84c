# The filter does not count terminating pods, but the hint only looks at the labels of a changed pod.
title: A pod waits because of its spread constraint, and the pod in its way begins to terminate
suite: scheduler

system:
  masters: 1
  nodes: 1
  zones: 1
  config: { scheduler: { unschedulableFlushMs: 6000, flushEveryMs: 1000 } }
  images: [{ image: "stubborn:*", ignoresSigterm: true }]
  objects:
    - apiVersion: v1
      kind: Pod
      metadata: { name: old, labels: { app: web } }
      spec:
        containers: [{ name: main, image: "stubborn:v1" }]

workload:
  - kind: apply
    atMs: 8000
    objects:
      - apiVersion: v1
        kind: Pod
        metadata: { name: new, labels: { app: web } }
        spec:
          topologySpreadConstraints:
            - maxSkew: 1
              topologyKey: kubernetes.io/hostname
              whenUnsatisfiable: DoNotSchedule
              labelSelector: { matchLabels: { app: web } }
              minDomains: 2
          containers: [{ name: main, image: "app:v1" }]
  - { kind: delete, atMs: 10000, resource: pods, name: old, wait: false }

phases: { chaosMs: 20000 }

expect:
  verdict: violated
  finding: spread-waits-for-a-terminating-pod
  property: scheduler/waiting-pods-fit-nowhere
  reached: [scheduler/sometimes/refused-for-spread]
