# The controller lists the pods of the selector once, so it also releases one that the new Job has adopted since.
suite: control-plane
format: 2
module: seatrial:real?suite=control-plane
title: A Job adopts a pod while the pods of its predecessor are released
seed: 1796129993
system:
  nodes: 1
  objects:
    - apiVersion: batch/v1
      kind: Job
      metadata: { name: web }
      spec:
        manualSelector: true
        selector: { matchLabels: { app: web } }
        template:
          metadata: { labels: { app: web } }
          spec: { restartPolicy: Never, containers: [ { name: main, image: app:v1 } ] }
    - apiVersion: v1
      kind: Pod
      metadata:
        name: web-1
        labels: { app: web }
        finalizers: [ batch.kubernetes.io/job-tracking ]
        ownerReferences: [ { apiVersion: batch/v1, kind: Job, name: web, uid: job-web, controller: true } ]
      spec: { containers: [ { name: main, image: app:v1 } ] }
      status:
        phase: Failed
        conditions:
          - { type: Ready, status: "False", lastTransitionTime: 2025-12-31T23:59:52Z }
          - { type: ContainersReady, status: "False", lastTransitionTime: 2025-12-31T23:59:52Z }
        initContainerStatuses:
          - name: setup
            image: app:v1
            imageID: ""
            ready: false
            restartCount: 0
            state: { terminated: { exitCode: 0, finishedAt: 2025-12-31T23:58:25Z } }
          - name: proxy
            image: app:v1
            imageID: ""
            ready: false
            restartCount: 1
            state: { terminated: { exitCode: 0, finishedAt: 2025-12-31T23:59:52Z } }
          - name: logs
            image: app:v1
            imageID: ""
            ready: false
            restartCount: 0
            state: { terminated: { exitCode: 0, finishedAt: 2025-12-31T23:59:51Z } }
        containerStatuses:
          - name: main
            image: app:v1
            imageID: ""
            ready: false
            restartCount: 0
            state: { terminated: { exitCode: 42, finishedAt: 2025-12-31T23:59:49Z } }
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
      metadata: { name: web-3, labels: { app: web }, finalizers: [ batch.kubernetes.io/job-tracking ] }
      spec: { containers: [ { name: main, image: app:v1 } ] }
    - apiVersion: v1
      kind: Pod
      metadata: { name: web-4, labels: { app: web }, namespace: other }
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
          selector: { matchLabels: { app: web } }
          template:
            metadata: { labels: { app: web } }
            spec: { restartPolicy: Never, containers: [ { name: main, image: app:v1 } ] }
faults:
  - kind: refuse
    durationMs: 20
    from: controller-manager-1
    to: api-1
    on: { process: controller-manager-1, effect: send, detail: apiWrite, nth: 5, edge: before }
phases: { chaosMs: 8100, settleMs: 1800000 }
expect: { verdict: violated, finding: deleted-job-leaves-a-finalizer, property: workloads/batch/failed-syncs-are-retried }
