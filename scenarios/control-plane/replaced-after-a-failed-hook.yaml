# One sync stops `next` for its new image, and starts both containers. The hook of `first` fails in between. A status at
# that moment would show that `next` has succeeded, and the API server would then refuse every status in which it runs.
title: A container gets its new image after the hook of another one has failed
suite: control-plane
component: kubelet

system:
  nodes: 1
  images:
    - { image: first:v1, exitsAfterMs: 300, exitCode: 1 }
  objects:
    - apiVersion: v1
      kind: Pod
      metadata: { name: pair }
      spec:
        restartPolicy: OnFailure
        containers:
          - { name: first, image: first:v1, lifecycle: { postStart: { exec: { command: [sleep, "4"] } } } }
          - { name: next, image: next:v1, lifecycle: { preStop: { sleep: { seconds: 7 } } } }
        nodeName: node-1

workload:
  - { kind: patch, atMs: 7000, resource: pods, name: pair, patch: { spec: { containers: [{ name: next, image: next:v2 }] } } }

phases: { chaosMs: 20000 }

expect: { verdict: holds, regressionOf: node/statuses-reach-the-api }
