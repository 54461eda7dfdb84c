# The controller collects the changes of pods for a second, so the Job is being deleted before it has released the pod.
title: A pod loses the label of its Job, and the Job is deleted in the foreground right after that
suite: control-plane

system:
  masters: 1
  nodes: 1
  images: [{ image: "import:v1", exitsAfterMs: 20000 }]
  objects:
    - apiVersion: batch/v1
      kind: Job
      metadata: { name: import }
      spec:
        manualSelector: true
        selector: { matchLabels: { app: import } }
        template:
          metadata: { labels: { app: import } }
          spec: { restartPolicy: Never, containers: [{ name: main, image: "import:v1" }] }

workload:
  - { kind: label, atMs: 10000, resource: pods, name: import-*, values: { app: debug } }
  - { kind: delete, atMs: 10100, resource: jobs, name: import, propagation: Foreground, wait: false }

phases: { chaosMs: 15000, settleMs: 60000 }

expect:
  verdict: violated
  finding: unselected-pod-holds-its-job
  property: workloads/deleted-objects-go
