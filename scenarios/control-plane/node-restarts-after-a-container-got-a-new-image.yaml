# The container `once` has succeeded, so a new image does not restart it, but a new sandbox does. The API server allows
# no status in which it runs again, so the kubelet can no longer report anything about the pod.
title: A node restarts after an ended container with its own restartPolicy Never got a new image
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

workload:
  - kind: patch
    atMs: 12000
    resource: pods
    namespace: default
    name: web
    type: strategic
    patch: { spec: { containers: [{ name: once, image: "app:v2" }] } }

faults:
  - { kind: crash, atMs: 15000, target: node-1, downMs: 2000 }

phases: { chaosMs: 20000, settleMs: 60000 }

expect:
  verdict: violated
  finding: container-with-policy-never-runs-again
  property: node/statuses-reach-the-api
