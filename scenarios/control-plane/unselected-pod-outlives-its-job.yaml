# The controller batches the events of pods. A longer period than its usual second leaves time for the three commands.
title: A pod that has just ended loses its labels and is deleted, and so is its Job
suite: control-plane

system:
  masters: 1
  nodes: 1
  images: [{ image: "import:v1", exitsAfterMs: 12000 }]
  config: { controllers: { job: { batchUs: 10000000 } } }
  objects:
    - apiVersion: batch/v1
      kind: Job
      metadata: { name: import }
      spec:
        template:
          spec: { restartPolicy: Never, containers: [{ name: main, image: "import:v1" }] }

workload:
  - { kind: patch, atMs: 18000, resource: pods, name: import-*, patch: { metadata: { labels: null } } }
  - { kind: delete, atMs: 18200, resource: pods, name: import-*, wait: false }
  - { kind: delete, atMs: 19000, resource: jobs, name: import, propagation: Background }

phases: { chaosMs: 40000, settleMs: 120000 }

expect:
  verdict: violated
  finding: unselected-pod-outlives-its-job
  property: workloads/batch/jobs-act-in-time
