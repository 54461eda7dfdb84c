# The controller queues the selector, which is `app in (web)`, as one key for all pods.
suite: control-plane
format: 2
module: seatrial:real?suite=control-plane
title: A request fails while the pods of a deleted Job are released by its selector
seed: 3297447436
system:
  nodes: 1
  objects:
    - apiVersion: batch/v1
      kind: Job
      metadata: { name: web }
      spec:
        manualSelector: true
        selector: { matchExpressions: [ { key: app, operator: In, values: [ web ] } ] }
        template:
          metadata: { labels: { app: web } }
          spec: { restartPolicy: Never, containers: [ { name: main, image: app:v1 } ] }
        completions: 1
    - apiVersion: v1
      kind: Pod
      metadata:
        name: web-1
        labels: { app: web }
        annotations: { batch.kubernetes.io/job-completion-index: "0" }
        finalizers: [ batch.kubernetes.io/job-tracking ]
        ownerReferences: [ { apiVersion: batch/v1, kind: Job, name: web, uid: job-web, controller: true } ]
      spec: { containers: [ { name: main, image: app:v1 } ] }
    - apiVersion: v1
      kind: Pod
      metadata:
        name: web-2
        labels: { app: web }
        finalizers: [ batch.kubernetes.io/job-tracking ]
        ownerReferences: [ { apiVersion: batch/v1, kind: Job, name: web, uid: job-web, controller: true } ]
      spec: { containers: [ { name: main, image: app:v1 } ] }
    - apiVersion: v1
      kind: Pod
      metadata:
        name: web-3
        labels: { app: web }
        annotations: { batch.kubernetes.io/job-completion-index: "2" }
        finalizers: [ batch.kubernetes.io/job-tracking ]
        deletionTimestamp: 2026-01-01T00:00:18Z
        ownerReferences: [ { apiVersion: batch/v1, kind: Job, name: web, uid: job-web, controller: true } ]
      spec: { containers: [ { name: main, image: app:v1 } ] }
component: job
workload:
  - { kind: delete, atMs: 50, resource: jobs, name: web }
  - kind: apply
    atMs: 100
    objects:
      - apiVersion: batch/v1
        kind: Job
        metadata: { name: web }
        spec:
          manualSelector: true
          selector: { matchExpressions: [ { key: app, operator: In, values: [ web ] } ] }
          template:
            metadata: { labels: { app: web } }
            spec: { restartPolicy: Never, containers: [ { name: main, image: app:v1 } ] }
          completions: 2
          parallelism: 0
faults:
  - kind: refuse
    durationMs: 0
    from: controller-manager-1
    to: api-1
    on: { process: controller-manager-1, effect: send, detail: apiWrite, nth: 4, edge: before }
phases: { chaosMs: 8100, settleMs: 1800000 }
expect: { verdict: violated, finding: deleted-job-leaves-a-finalizer, property: workloads/batch/failed-syncs-are-retried }
