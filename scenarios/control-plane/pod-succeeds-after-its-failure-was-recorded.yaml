# The Job's second write, which would remove the pod's finalizer, is refused.
title: A terminating pod succeeds after its Job has recorded it as failed
suite: control-plane
component: job

system:
  objects:
    - apiVersion: batch/v1
      kind: Job
      metadata: { name: web }
      spec:
        completions: 1
        manualSelector: true
        selector: { matchLabels: { app: web } }
        template:
          metadata: { labels: { app: web } }
          spec: { restartPolicy: Never, containers: [{ name: main, image: "app:v1" }] }
    - apiVersion: v1
      kind: Pod
      metadata:
        name: web-1
        labels: { app: web }
        finalizers: [batch.kubernetes.io/job-tracking]
        deletionTimestamp: 2026-01-01T00:00:28Z
        deletionGracePeriodSeconds: 30
        ownerReferences: [{ apiVersion: batch/v1, kind: Job, name: web, uid: job-web, controller: true }]
      spec: { nodeName: node-1, containers: [{ name: main, image: "app:v1" }] }
      status: { phase: Running }

workload:
  - { kind: patch, atMs: 300, resource: pods, name: web-1, subresource: status, patch: { status: { phase: Succeeded } } }

faults:
  - kind: refuse
    durationMs: 20
    from: controller-manager-1
    to: api-1
    on: { process: controller-manager-1, effect: send, detail: apiWrite, nth: 2, edge: before }

phases: { chaosMs: 8100 }

expect:
  verdict: violated
  finding: job-counts-a-pod-as-both
  property: workloads/batch/job-ends-for-its-reason
