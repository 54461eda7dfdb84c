# The pod has failed, and waits with its finalizer for a successor. The API server restarts before the controller's patch.
title: The controller does not try again to remove the finalizer from a deleted pod of a deleted Job
suite: control-plane

system: { masters: 1, nodes: 1, images: [{ image: "import:v1", exitsAfterMs: 500, exitCode: 1 }] }

workload:
  - kind: apply
    atMs: 8000
    objects:
      - apiVersion: batch/v1
        kind: Job
        metadata: { name: import }
        spec:
          completionMode: Indexed
          completions: 1
          backoffLimitPerIndex: 1
          template: { spec: { restartPolicy: Never, containers: [{ name: main, image: "import:v1" }] } }
  - { kind: delete, atMs: 11000, resource: pods, name: import-*, wait: false }
  - { kind: delete, atMs: 14000, resource: jobs, name: import, propagation: Background }

faults:
  - kind: kill
    atMs: 14000
    on: { process: controller-manager-1, effect: send, detail: apiCall patch pods, edge: before }
    target: api-1
    downMs: 200

phases: { chaosMs: 18000, settleMs: 120000 }

expect:
  verdict: violated
  finding: deleted-job-leaves-a-finalizer
  property: workloads/batch/failed-syncs-are-retried
