# The controller manager gets no events of pods while a Job's pod is created and deleted. Then the API server restarts,
# and the manager has to list pods again.
title: A Job never replaces a pod that was deleted before its controller saw it
suite: control-plane

system: { masters: 1, nodes: 1, images: [{ image: "job:*", exitsAfterMs: 20000, stopsWithError: true }] }

workload:
  - { kind: apply, atMs: 10000, objects: [{ apiVersion: batch/v1, kind: Job, metadata: { name: once }, spec: { template: { spec: { restartPolicy: Never, containers: [{ name: main, image: "job:v1" }] } } } }] }
  - { kind: delete, atMs: 12000, resource: pods, name: once-*, wait: false }

faults:
  - { kind: clog, atMs: 9900, durationMs: 3200, from: api-1, to: controller-manager-1, messages: [apiWatchEvents pods] }
  - { kind: kill, atMs: 13000, target: api-1, downMs: 100 }

phases: { chaosMs: 16000, settleMs: 400000 }

expect:
  verdict: violated
  finding: job-pod-first-seen-terminating
  property: workloads/jobs-end
