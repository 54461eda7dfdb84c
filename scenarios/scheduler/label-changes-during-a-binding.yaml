# The pod `first` gets another label while it is assumed on the node, where `second` has just been rejected because of it.
title: A pod is not tried again when the pod in its way loses its label while it is being bound
suite: scheduler

system:
  masters: 1
  nodes: 1
  config: { scheduler: { unschedulableFlushMs: 10000, flushEveryMs: 5000 } }

workload:
  - kind: create
    atMs: 10000
    objects:
      - { apiVersion: v1, kind: Pod, metadata: { name: first, labels: { app: web } }, spec: { containers: [{ name: main, image: "app:v1" }] } }
      - apiVersion: v1
        kind: Pod
        metadata: { name: second }
        spec:
          containers: [{ name: main, image: "app:v1" }]
          affinity:
            podAntiAffinity:
              requiredDuringSchedulingIgnoredDuringExecution:
                - { topologyKey: kubernetes.io/hostname, labelSelector: { matchLabels: { app: web } } }
  - { kind: label, atMs: 10500, resource: pods, name: first, values: { app: other } }

faults:
  - { kind: clog, atMs: 9900, durationMs: 1500, from: scheduler-1, to: api-1, messages: [apiCall create pods/binding] }

phases: { chaosMs: 12000, settleMs: 60000 }

expect:
  verdict: violated
  finding: assumed-pod-turns-out-otherwise
  property: scheduler/waiting-pods-fit-nowhere
  reached: [scheduler/sometimes/refused-for-anti-affinity]
