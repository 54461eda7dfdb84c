# The container `once` has succeeded and must never restart. The sync that makes the new sandbox starts it all the same.
title: A node restarts after a container with its own restartPolicy Never has run
suite: control-plane

system:
  masters: 1
  nodes: 1
  images: [{ image: "job:*", exitsAfterMs: 2000 }]
  objects:
    - apiVersion: v1
      kind: Pod
      metadata: { name: web }
      spec:
        containers:
          - { name: main, image: "app:v1" }
          - { name: once, image: "job:v1", restartPolicy: Never }

faults:
  - { kind: crash, atMs: 15000, target: node-1, downMs: 2000 }

phases: { chaosMs: 20000 }

expect:
  verdict: violated
  finding: container-with-policy-never-runs-again
  property: node/restarts-follow-policy
