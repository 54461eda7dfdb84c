# A surplus pod loses its finalizer before it is deleted, so that request is the first wrong one.
title: A Job counts a gone pod as a second success, and takes its active pod for a surplus one
suite: control-plane
component: job

system:
  objects:
    - apiVersion: batch/v1
      kind: Job
      metadata: { name: web }
      spec:
        completions: 2
        parallelism: 2
        manualSelector: true
        selector: { matchLabels: { app: web } }
        template:
          metadata: { labels: { app: web } }
          spec: &spec { restartPolicy: Never, containers: [{ name: main, image: "app:v1" }] }
    - apiVersion: v1
      kind: Pod
      metadata:
        name: web-1
        labels: { app: web }
        finalizers: [batch.kubernetes.io/job-tracking]
        ownerReferences: &owners [{ apiVersion: batch/v1, kind: Job, name: web, uid: job-web, controller: true }]
      spec: *spec
      status: { phase: Succeeded }
    - apiVersion: v1
      kind: Pod
      metadata: { name: web-2, labels: { app: web }, finalizers: [batch.kubernetes.io/job-tracking], ownerReferences: *owners }
      spec: *spec

workload:
  - { kind: patch, atMs: 50, resource: pods, name: web-1, patch: { metadata: { finalizers: null } } }
  - { kind: delete, atMs: 60, resource: pods, name: web-1 }

faults:
  - { kind: clog, atMs: 0, durationMs: 200, from: controller-manager-1, to: api-1, messages: [apiCall patch pods] }
  - { kind: clog, atMs: 40, durationMs: 1350, from: api-1, to: controller-manager-1, messages: [apiWatchEvents pods] }

phases: { chaosMs: 8100 }

expect:
  verdict: violated
  finding: job-counts-a-gone-pod-again
  property: workloads/batch/job-pods-stay-until-counted
