# The controller sees that the pod is being deleted, and then gets no events of pods. The pod is gone before the controller
# removes its finalizer. Here a user has removed it; an earlier, delayed request of the controller has the same effect.
title: A Job counts one deleted pod as several failures while its cache of pods lags
suite: control-plane

system: { masters: 1, nodes: 1 }

workload:
  - kind: apply
    atMs: 8000
    objects:
      - apiVersion: batch/v1
        kind: Job
        metadata: { name: work }
        spec:
          template: { spec: { restartPolicy: Never, containers: [{ name: main, image: "app:v1" }] } }
  - { kind: delete, atMs: 8200, resource: pods, name: work-*, wait: false }
  - { kind: patch, atMs: 8700, resource: pods, name: work-*, type: merge, patch: { metadata: { finalizers: null } } }

faults:
  - { kind: clog, atMs: 8600, durationMs: 5000, from: api-1, to: controller-manager-1, messages: [apiWatchEvents pods] }

phases: { chaosMs: 15000, settleMs: 120000 }

expect:
  verdict: violated
  finding: job-counts-a-gone-pod-again
  property: workloads/batch/job-status-is-true
