# The kubelet stops `next` for its new image. The creation of the new container times out, and takes effect later. A status
# in between would show that `next` has succeeded, and the API server would then refuse every status in which it runs.
title: A container gets its new image although its creation has timed out
suite: control-plane
component: kubelet

system:
  nodes: 1
  config:
    kubelet: { runtimeRequestTimeoutMs: 3500 }
    runtime: { createMs: 300 }
  objects:
    - apiVersion: v1
      kind: Pod
      metadata: { name: pair }
      spec:
        restartPolicy: OnFailure
        containers:
          - { name: first, image: first:v1 }
          - { name: next, image: next:v1 }
        nodeName: node-1

workload:
  - { kind: patch, atMs: 7000, resource: pods, name: pair, patch: { spec: { containers: [{ name: next, image: next:v2 }] } } }

faults:
  - { kind: pause, atMs: 7750, durationMs: 4000, target: runtime-1 }

phases: { chaosMs: 20000 }

expect: { verdict: holds, regressionOf: node/statuses-reach-the-api }
