# Source: kubernetes pkg/controller/job/job_controller.go, canRemoveFinalizer; KEP-5080, Ordered Namespace Deletion
title: A namespace waits for the failed pod of an index, which waits for a successor that its suspended Job does not create
suite: control-plane

system:
  masters: 1
  nodes: 1
  images: [{ image: "job:*", exitsAfterMs: 3000, exitCode: 1 }]
  objects:
    - { apiVersion: v1, kind: Namespace, metadata: { name: reports } }
    - apiVersion: batch/v1
      kind: Job
      metadata: { name: report, namespace: reports }
      spec:
        completionMode: Indexed
        completions: 1
        backoffLimitPerIndex: 1
        template:
          spec:
            restartPolicy: Never
            containers: [{ name: main, image: "job:v1" }]

workload:
  # The pod has failed, and the backoff of its index has not ended.
  - { kind: patch, atMs: 12000, resource: jobs, namespace: reports, name: report, patch: { spec: { suspend: true } } }
  - { kind: delete, atMs: 14000, resource: namespaces, name: reports, wait: false }

phases: { chaosMs: 20000, settleMs: 90000 }

expect:
  verdict: violated
  finding: indexed-job-holds-its-namespace
  property: workloads/deleted-objects-go
