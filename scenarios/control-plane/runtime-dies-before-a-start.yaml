# Docker stops all pods when it starts anew without live-restore. With the policy Never, the kubelet takes the container that was
# created for one that has run, and makes no new sandbox.
title: Docker restarts after it has created the container of a Job and before it starts it
suite: control-plane

system:
  masters: 1
  nodes: 1
  runtime: docker
  images: [{ image: "job:*", exitsAfterMs: 2000 }]
  objects:
    - apiVersion: batch/v1
      kind: Job
      metadata: { name: once }
      spec:
        template:
          spec:
            restartPolicy: Never
            containers: [{ name: main, image: "job:v1" }]

faults:
  - { kind: kill, atMs: 3000, target: self, downMs: 5000, on: { process: runtime-1, effect: persist, detail: container, nth: 1, edge: after } }

phases: { chaosMs: 30000 }

expect:
  verdict: violated
  finding: kubernetes-118321
  property: node/starts-are-not-late
  reached: [node/sometimes/container-created-and-never-started]
