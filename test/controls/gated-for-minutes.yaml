title: A pod keeps its scheduling gate for longer than the scheduler's periodic retry
suite: scheduler

system:
  masters: 1
  nodes: 1
  objects:
    - apiVersion: v1
      kind: Pod
      metadata: { name: gated }
      spec: { schedulingGates: [{ name: example.com/wait }], containers: [{ name: main, image: "app:v1" }] }

phases: { chaosMs: 345000 }
