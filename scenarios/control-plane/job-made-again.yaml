# The controller's first sync is still waiting for its pod when the old Job goes and the new one comes.
title: A Job is deleted and created again while its controller creates the first pod
suite: control-plane

system:
  masters: 1
  nodes: 1
  images: [{ image: "import:v1", exitsAfterMs: 5000 }]

workload:
  - kind: create
    atMs: 10000
    objects:
      - &job
        apiVersion: batch/v1
        kind: Job
        metadata: { name: import }
        spec:
          template:
            spec: { restartPolicy: Never, containers: [{ name: main, image: "import:v1" }] }
  - { kind: delete, atMs: 11000, resource: jobs, name: import, propagation: Background }
  - { kind: create, atMs: 11500, objects: [*job] }

faults:
  - { kind: clog, atMs: 9500, from: controller-manager-1, to: api-1, messages: [apiCall create pods], durationMs: 3000 }

phases: { chaosMs: 20000, settleMs: 120000 }

expect:
  verdict: violated
  finding: kubernetes-131917
  property: workloads/batch/jobs-act-in-time

# Source: kubernetes#131917
