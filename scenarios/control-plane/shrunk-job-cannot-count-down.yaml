# Two indexes have succeeded. The controller sees both changes of the spec at once.
title: An Indexed Job shrinks below its successes and gets another parallelism, and the API refuses its status
suite: control-plane

system: { masters: 1, nodes: 1, images: [{ image: "render:v1", exitsAfterMs: 3000 }] }

workload:
  - kind: apply
    atMs: 8000
    objects:
      - apiVersion: batch/v1
        kind: Job
        metadata: { name: render }
        spec:
          completionMode: Indexed
          completions: 3
          parallelism: 2
          template: { spec: { restartPolicy: Never, containers: [{ name: main, image: "render:v1" }] } }
  - { kind: patch, atMs: 14500, resource: jobs, name: render, type: merge, patch: { spec: { completions: 1, parallelism: 1 } } }
  - { kind: patch, atMs: 14500, resource: jobs, name: render, type: merge, patch: { spec: { parallelism: 2 } } }

faults:
  - { kind: clog, atMs: 14400, durationMs: 500, from: api-1, to: controller-manager-1, messages: [apiWatchEvents jobs] }

phases: { chaosMs: 16000, settleMs: 120000 }

expect:
  verdict: violated
  finding: shrunk-job-cannot-count-down
  property: workloads/statuses-are-valid
