id: K52
title: The garbage collector ignores objects that lost their owner before it started
suite: control-plane
source: kubernetes#109748
violates: [workloads/dangling-dependents-go]
faults: crash
properties: [workloads/dangling-dependents-go]
edits:
  - file: models/controllers/garbage-collector/builder.ts
    find: |2
        attemptToDelete(turn, virtual);
    replace: ""
focus:
  system:
    masters: 1
    nodes: 2
    etcd: stacked
    etcdMembers: 0
    objects:
      [
        {
            apiVersion: apps/v1,
            kind: ReplicaSet,
            spec:
              {
                replicas: 2,
                selector: { matchLabels: { app: w1 } },
                template:
                  {
                    metadata: { labels: { app: w1 } },
                    spec:
                      {
                        containers: [ { name: main, image: app:v1, resources: { requests: { cpu: 100m, memory: 64Mi } } } ],
                        restartPolicy: Always,
                        terminationGracePeriodSeconds: 2,
                        tolerations:
                          [
                            { key: node.kubernetes.io/not-ready, operator: Exists, effect: NoExecute, tolerationSeconds: 5 },
                            { key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 5 }
                          ]
                      }
                  }
              },
            metadata: { name: w1, namespace: default, labels: { app: w1 } }
          }
      ]
  network:
    loss: 0
    duplicate: 0
    reorder: 0
  clock:
    driftMax: 0
    skewMaxUs: 0
  workload:
    - {
        kind: delete,
        atMs: 12500,
        session: 2,
        resource: replicasets,
        namespace: default,
        name: w1,
        propagation: Background,
        wait: false
      }
  faults:
    - { kind: kill, atMs: 12000, target: managerLeader, downMs: 200 }
  phases:
    chaosMs: 20000
    stayDown: []
