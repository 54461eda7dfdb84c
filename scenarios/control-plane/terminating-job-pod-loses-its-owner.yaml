# A Job passes its deadline and deletes its pod. A user removes the owner reference of the pod while it terminates.
title: A Job never finishes after its terminating pod has lost its owner
suite: control-plane

system: { masters: 1, nodes: 1, images: [{ image: "import:v1", exitsAfterMs: 60000 }] }

workload:
  - kind: apply
    atMs: 8000
    objects:
      - apiVersion: batch/v1
        kind: Job
        metadata: { name: import }
        spec:
          activeDeadlineSeconds: 4
          template:
            spec:
              restartPolicy: Never
              containers: [{ name: main, image: "import:v1", lifecycle: { preStop: { sleep: { seconds: 10 } } } }]
  - { kind: patch, atMs: 16000, resource: pods, name: import-*, type: merge, patch: { metadata: { ownerReferences: null } } }

phases: { chaosMs: 30000 }

expect:
  verdict: violated
  finding: terminating-pod-loses-its-owner
  property: workloads/batch/jobs-act-in-time
