# Source: kubernetes pkg/controller/job/job_controller.go, canRemoveFinalizer; KEP-5080, Ordered Namespace Deletion
title: A namespace waits for the pod of an index, which waits for a successor that the namespace refuses
suite: control-plane

system:
  masters: 1
  nodes: 1
  images: [{ image: "job:*", exitsAfterMs: 60000, stopsAfterMs: 5000 }]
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
            terminationGracePeriodSeconds: 1 # The container is killed, so the pod fails.
            containers: [{ name: main, image: "job:v1" }]

workload:
  - { kind: delete, atMs: 10000, resource: namespaces, name: reports, wait: false }

phases: { chaosMs: 20000, settleMs: 90000 }

expect:
  verdict: violated
  finding: indexed-job-holds-its-namespace
  property: workloads/jobs-end
