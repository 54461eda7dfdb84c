# The controller manager gets no events of pods while a Job's pod is created, loses its finalizer and is deleted. Then
# the API server restarts, and the manager has to list pods again.
title: A Job never replaces a pod that is gone before its controller saw it
suite: control-plane

system: { masters: 1, nodes: 1, images: [{ image: "job:*", exitsAfterMs: 20000 }] }

workload:
  - kind: apply
    atMs: 10000
    objects:
      - apiVersion: batch/v1
        kind: Job
        metadata: { name: once }
        spec: { template: { spec: { restartPolicy: Never, containers: [{ name: main, image: "job:v1" }] } } }
  - { kind: patch, atMs: 12000, resource: pods, name: once-*, type: merge, patch: { metadata: { finalizers: null } } }
  - { kind: delete, atMs: 12100, resource: pods, name: once-*, wait: false }

faults:
  - { kind: clog, atMs: 9900, durationMs: 5200, from: api-1, to: controller-manager-1, messages: [apiWatchEvents pods] }
  - { kind: kill, atMs: 15000, target: api-1, downMs: 100 }
  # A new list of Jobs makes the real controller sync at once. This delay keeps its times comparable with the model.
  - { kind: clog, atMs: 15000, durationMs: 30000, from: controller-manager-1, to: api-1, messages: [apiCall list jobs] }

phases: { chaosMs: 46000, settleMs: 400000 }

expect:
  verdict: violated
  finding: job-pod-gone-before-it-was-seen
  property: workloads/jobs-end
