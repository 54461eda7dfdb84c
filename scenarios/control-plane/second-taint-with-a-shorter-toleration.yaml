# The pod tolerates the first taint for 60 s and the second for 2 s. It is evicted 60 s after the first.
title: A second taint does not bring a planned eviction forward
suite: control-plane

system:
  masters: 1
  nodes: 1
  objects:
    - apiVersion: v1
      kind: Pod
      metadata: { name: web }
      spec:
        containers: [{ name: main, image: "app:v1" }]
        tolerations:
          - { key: long, operator: Exists, effect: NoExecute, tolerationSeconds: 60 }
          - { key: short, operator: Exists, effect: NoExecute, tolerationSeconds: 2 }

workload:
  - { kind: taint, atMs: 8000, node: node-1, key: long, effect: NoExecute }
  - { kind: taint, atMs: 10000, node: node-1, key: short, effect: NoExecute }

phases: { chaosMs: 25000 }

expect:
  verdict: violated
  finding: shorter-toleration-is-ignored
  property: workloads/lifecycle/tolerations-last-their-time
