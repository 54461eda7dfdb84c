# The old Job removes the finalizer just after the garbage collector has orphaned the pod. Its last sync is still running
# when the controller sees the deletion and the new Job, so no sync finds the name unused.
title: A Job is deleted without its pod and created again, and the new Job adopts that pod
suite: control-plane
# The two requests race, and with this seed the real controllers send them in the same order.
seed: 4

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
        manualSelector: true
        selector: { matchLabels: { app: import } }
        template:
          metadata: { labels: { app: import } }
          spec: { restartPolicy: Never, containers: [{ name: main, image: "import:v1" }] }

workload:
  - { kind: delete, atMs: 10000, resource: jobs, name: import, propagation: Orphan }
  - { kind: create, atMs: 11000, objects: [*job] }

faults:
  - { kind: clog, atMs: 10003, from: api-1, to: controller-manager-1, messages: [apiWatchEvents jobs], durationMs: 2000 }
  - { kind: clog, atMs: 10003, from: controller-manager-1, to: api-1, messages: [apiCall update jobs/status], durationMs: 3000 }

phases: { chaosMs: 30000, settleMs: 60000 }

expect:
  verdict: violated
  finding: job-ignores-an-adopted-pod
  property: workloads/batch/job-creates-needed-pods
