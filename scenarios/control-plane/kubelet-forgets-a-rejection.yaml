# The node has 4 CPUs, and each pod requests 3. The kubelet rejects `refused` while `first` runs, but its report is lost.
# `first` is deleted, and `newer` takes its place. After a restart, the kubelet admits pods by age, so it starts `refused`
# while `newer` still runs.
title: A kubelet restarts before it has reported a rejection, and starts the rejected pod on a full node
suite: control-plane

system:
  masters: 1
  nodes: 1
  images: [{ image: "stubborn:*", ignoresSigterm: true }]

workload:
  - kind: apply
    atMs: 2000
    objects:
      - apiVersion: v1
        kind: Pod
        metadata: { name: first }
        spec:
          nodeName: node-1
          containers: [{ name: main, image: "app:v1", resources: { requests: { cpu: "3" } } }]
  - kind: apply
    atMs: 6000
    objects:
      - apiVersion: v1
        kind: Pod
        metadata: { name: refused }
        spec:
          nodeName: node-1
          containers: [{ name: main, image: "app:v1", resources: { requests: { cpu: "3" } } }]
  - { kind: delete, atMs: 6500, resource: pods, name: first, gracePeriodSeconds: 0, wait: false }
  - kind: apply
    atMs: 7500
    objects:
      - apiVersion: v1
        kind: Pod
        metadata: { name: newer }
        spec:
          nodeName: node-1
          containers: [{ name: main, image: "stubborn:v1", resources: { requests: { cpu: "3" } } }]

faults:
  - { kind: partition, atMs: 5900, side: [kubelet-1], direction: out, durationMs: 3200 }
  - { kind: kill, atMs: 9000, target: kubelet-1, downMs: 500 }

phases: { chaosMs: 12000 }

expect:
  verdict: violated
  finding: kubelet-forgets-a-rejection
  property: node/running-pods-fit
  reached: [node/sometimes/kubelet-restarted-with-pods]
