id: K48
title: After a failover, one wrong reference makes an owner absent for all its dependents
suite: control-plane
source: kubernetes#88097
violates: [workloads/gc-spares-live-owners]
faults: crash
edits:
  - file: models/controllers/garbage-collector/builder.ts
    find: |2
        return write(turn, { ...node, identity, virtual: false });
    replace: |2
        return write(turn, { ...node, virtual: false });
  - file: models/controllers/garbage-collector/graph.ts
    find: |2
        return `${owner.apiVersion}|${owner.kind}|${namespace}|${owner.name}|${owner.uid}`;
    replace: |2
        return `${owner.apiVersion}|${owner.kind}|${owner.uid}`;
focus:
  system:
    masters: 1
    nodes: 1
    nodeOverrides: []
    etcd: stacked
    etcdMembers: 0
    objects:
      [
        {
            apiVersion: apps/v1,
            kind: DaemonSet,
            spec:
              {
                selector: { matchLabels: { app: w0 } },
                template:
                  {
                    metadata: { labels: { app: w0 } },
                    spec:
                      {
                        containers: [ { name: main, image: app:v1, resources: { requests: { cpu: 100m, memory: 64Mi } } } ],
                        restartPolicy: Always,
                        terminationGracePeriodSeconds: 2
                      }
                  }
              },
            metadata: { name: w0, namespace: default, labels: { app: w0 } }
          },
        {
            apiVersion: batch/v1,
            kind: CronJob,
            metadata: { name: w1 },
            spec:
              {
                schedule: 0 5 1 1 *,
                jobTemplate: { spec: { template: { spec: { restartPolicy: Never, containers: [ { name: main, image: job:v1 } ] } } } }
              }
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
        kind: apply,
        atMs: 12000,
        session: 0,
        objects:
          [
            { apiVersion: v1, kind: Namespace, metadata: { name: aside } },
            {
                apiVersion: v1,
                kind: ConfigMap,
                metadata:
                  {
                    name: of-w1,
                    namespace: aside,
                    ownerReferences: [ { apiVersion: batch/v1, kind: CronJob, name: w1, uid: uidOf/cronjobs/default/w1 } ]
                  }
              },
            {
                apiVersion: v1,
                kind: ConfigMap,
                metadata:
                  {
                    name: of-w1,
                    namespace: default,
                    ownerReferences: [ { apiVersion: batch/v1, kind: CronJob, name: w1, uid: uidOf/cronjobs/default/w1 } ]
                  }
              }
          ],
        manifests: []
      }
  faults:
    - { kind: kill, atMs: 11990, target: managerLeader, downMs: 200 }
  phases:
    chaosMs: 20000
    stayDown: []
