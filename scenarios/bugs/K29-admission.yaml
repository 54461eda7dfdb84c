id: K29-admission
title: The kubelet admits a pod as if terminating pods held no resources
suite: control-plane
source: kubernetes#106884
violates: [node/running-pods-fit, node/admitted-pods-fit]
faults: none
properties: [node/running-pods-fit]
edits:
  - file: models/kubelet/admission.ts
    find: '!couldRun(worker) ||'
    replace: 'worker.phase !== "sync" ||'
# A new pod arrives while another one takes long to stop.
focus:
  system: { masters: 1, nodes: 1, etcd: stacked, etcdMembers: 0, nodeOverrides: [], objects: [] }
  workload:
    - kind: apply
      atMs: 2000
      objects:
        - apiVersion: v1
          kind: Pod
          metadata: { name: early, namespace: default }
          spec:
            terminationGracePeriodSeconds: 10
            containers:
              - { name: main, image: "stubborn:v1", resources: { requests: { cpu: "3" } } }
    - { kind: delete, atMs: 8000, resource: pods, name: early, wait: false }
    - kind: apply
      atMs: 9000
      objects:
        - apiVersion: v1
          kind: Pod
          metadata: { name: late, namespace: default }
          spec:
            nodeName: node-1
            containers:
              - { name: main, image: "app:v1", resources: { requests: { cpu: "3" } } }
  faults: []
  phases: { chaosMs: 20000, stayDown: [] }
