id: K26
title: An event during the attempt of a pod is lost, and the pod waits for another one
suite: scheduler
source: kubernetes#72122, kubernetes#73309
violates: [scheduler/helpful-events-requeue, scheduler/waiting-pods-fit-nowhere]
faults: interleaving
properties: [scheduler/waiting-pods-fit-nowhere]
edits:
  - file: models/scheduler/queue/queue.ts
    find: if (isError || isHelped) requeue(turn, pod);
    replace: if (isError) requeue(turn, pod);
# The only node is uncordoned during the attempt of the pod, which is slow.
focus:
  system:
    masters: 1
    nodes: 1
    zones: 1
    etcd: external
    etcdMembers: 1
    nodeOverrides: []
    config: { scheduler: { attemptMinMs: 100, attemptMaxMs: 200 } }
    objects: []
  network: { loss: 0, duplicate: 0, reorder: 0 }
  workload:
    - { kind: cordon, atMs: 6000, node: node-1 }
    - kind: apply
      atMs: 8000
      objects:
        - apiVersion: v1
          kind: Pod
          metadata: { name: a, namespace: default }
          spec:
            terminationGracePeriodSeconds: 1
            containers: [{ name: main, image: "app:v1", resources: { requests: { cpu: "100m" } } }]
    - kind: uncordon
      atMs: 8000
      on: { process: schedulerLeader, effect: setTimer, detail: attempt, edge: after }
      session: 1
      node: node-1
  faults: []
  phases: { chaosMs: 15000, stayDown: [] }
