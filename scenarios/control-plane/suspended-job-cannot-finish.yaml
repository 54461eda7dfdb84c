# Source: kubernetes pkg/registry/batch/job/strategy.go, RejectFinishedJobWithoutStartTime
title: A Job is suspended while its last pod terminates, and cannot finish without its start time
suite: control-plane

system:
  masters: 1
  nodes: 1
  images: [{ image: "job:*", exitsAfterMs: 60000, stopsAfterMs: 5000 }]
  objects:
    - apiVersion: batch/v1
      kind: Job
      metadata: { name: report }
      spec:
        podReplacementPolicy: Failed
        template:
          spec: { restartPolicy: Never, containers: [{ name: main, image: "job:v1" }] }

workload:
  - { kind: delete, atMs: 10000, resource: pods, name: "report-*", wait: false }
  - { kind: patch, atMs: 11000, resource: jobs, name: report, type: merge, patch: { spec: { suspend: true } } }

phases: { chaosMs: 20000, settleMs: 60000 }

expect:
  verdict: violated
  finding: suspended-job-cannot-finish
  property: workloads/statuses-are-valid
