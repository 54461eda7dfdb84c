# The events of pods are held back, and lost when the API server restarts. The next list shows only the new pod.
title: A bound pod is deleted and created again while the scheduler's watch is broken
suite: scheduler
module: seatrial:real?suite=scheduler

system:
  masters: 1
  nodes: 1
  objects:
    - &pod { apiVersion: v1, kind: Pod, metadata: { name: web-0 }, spec: { containers: [{ name: main, image: "app:v1" }] } }

workload:
  - { kind: delete, atMs: 9000, resource: pods, name: web-0 }
  - { kind: create, atMs: 11000, objects: [*pod] }

faults:
  - { kind: clog, atMs: 8000, from: api-1, to: scheduler-1, messages: [apiWatchEvents pods], durationMs: 4000 }
  - { kind: kill, atMs: 11900, target: api-1, downMs: 200 }

phases: { chaosMs: 20000 }

expect:
  verdict: violated
  finding: kubernetes-141255
  property: real/components-do-not-crash
