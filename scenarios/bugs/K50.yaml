id: K50
title: An owner with orphaning deletion is deleted before all its dependents are seen
suite: control-plane
source: kubernetes#26120
violates: [workloads/orphans-are-kept]
faults: delayed watch
edits:
  - file: models/controllers/garbage-collector/orphan.ts
    find: |2
        if (next === undefined) return lookForUnseen(turn, node);
    replace: |2
        if (next === undefined) return listNext(node, []);
focus:
  system:
    masters: 2
    nodes: 2
    etcd: external
    etcdMembers: 1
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
    - { kind: scale, atMs: 24000, session: 1, resource: replicasets, namespace: default, name: w1, replicas: 3 }
    - {
        kind: delete,
        atMs: 24000,
        on: { process: managerLeader, effect: send, detail: apiCall create pods, nth: 1, edge: after },
        session: 0,
        resource: replicasets,
        namespace: default,
        name: w1,
        propagation: Orphan,
        wait: false
      }
  faults:
    - { kind: kill, atMs: 1000, target: api-2, downMs: 34000 }
    - { kind: kill, atMs: 1000, target: controller-manager-1, downMs: 34000 }
    - {
        kind: link,
        atMs: 24003,
        on: { effect: send, detail: apiWatchEvents pods, nth: 1, edge: before },
        durationMs: 0,
        from: self,
        to: managerLeader,
        loss: 1
      }
  phases:
    chaosMs: 36000
    stayDown: []
