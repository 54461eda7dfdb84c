# The runtime dies when the kubelet starts the sidecar for the second time. The main container ends before the next try.
# The pod would stay Pending if the sidecar's status lost its last state with the exited container.
title: A pod's main container succeeds while its restarted sidecar is only created
suite: control-plane
component: kubelet

system:
  nodes: 1
  liveRestore: true
  images:
    - { image: sidecar:v1, exitsAfterMs: 4000, exitsTimes: 1 }
    - { image: job:v1, exitsAfterMs: 8000 }
  objects:
    - apiVersion: v1
      kind: Pod
      metadata: { name: once }
      spec:
        restartPolicy: OnFailure
        initContainers: [{ name: sidecar, image: sidecar:v1, restartPolicy: Always }]
        containers: [{ name: main, image: job:v1 }]
        nodeName: node-1

faults:
  - kind: kill
    on: { process: kubelet-1, effect: send, detail: criCall startContainer, nth: 3 }
    target: runtime-1
    downMs: 2000

phases: { chaosMs: 25000 }

expect: { verdict: holds, regressionOf: node/starts-are-not-late }
