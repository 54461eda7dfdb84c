# The events of the Job are held back, and lost when the API server restarts. The pod has had its last event by then.
title: A Job is deleted and created again while its controller's watch is broken and its pod is being deleted
suite: control-plane

system:
  masters: 1
  nodes: 1
  images: [{ image: "import:v1", exitsAfterMs: 20000 }]
  objects:
    - &job
      apiVersion: batch/v1
      kind: Job
      metadata: { name: import }
      spec:
        template:
          spec: { restartPolicy: Never, containers: [{ name: main, image: "import:v1" }] }

workload:
  - { kind: delete, atMs: 10000, resource: jobs, name: import, propagation: Background }
  - { kind: create, atMs: 10000, objects: [*job] }
  - { kind: delete, atMs: 10500, resource: pods, name: import-*, wait: false }

faults:
  - { kind: clog, atMs: 9500, from: api-1, to: controller-manager-1, messages: [apiWatchEvents jobs], durationMs: 5000 }
  - { kind: kill, atMs: 14400, target: api-1, downMs: 200 }

phases: { chaosMs: 20000, settleMs: 120000 }

expect:
  verdict: violated
  finding: job-replaced-during-a-relist
  property: workloads/batch/jobs-act-in-time
