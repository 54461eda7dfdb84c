id: K38
title: Pods of an unreachable node are deleted by force, without waiting for its kubelet
suite: control-plane
source: kubernetes#35145
violates: [workloads/statefulset-identity-runs-once]
faults: partition
properties: [workloads/statefulset-identity-runs-once]
edits:
  - file: models/controllers/taint-eviction/index.ts
    find: |2
        return { kind: "call", request: deleteRequest("pods", namespace, name), task: { step: "delete" } };
    replace: |2
        return {
          kind: "call",
          request: deleteRequest("pods", namespace, name, { gracePeriodSeconds: 0 }),
          task: { step: "delete" },
        };
focus:
  system:
    masters: 1
    nodes: 3
    etcd: stacked
    etcdMembers: 0
    objects:
      [
        {
            apiVersion: apps/v1,
            kind: StatefulSet,
            spec:
              {
                replicas: 1,
                serviceName: w1,
                selector: { matchLabels: { app: w1 } },
                podManagementPolicy: OrderedReady,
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
                            { key: node.kubernetes.io/not-ready, operator: Exists, effect: NoExecute, tolerationSeconds: 2 },
                            { key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 2 }
                          ]
                      }
                  },
                volumeClaimTemplates:
                  [
                    {
                        metadata: { name: data },
                        spec: { accessModes: [ ReadWriteOnce ], storageClassName: local-w1, resources: { requests: { storage: 1Gi } } }
                      }
                  ]
              },
            metadata: &a1 { name: w1, namespace: default, labels: { app: w1 } }
          },
        {
            apiVersion: storage.k8s.io/v1,
            kind: StorageClass,
            metadata: { name: local-w1 },
            provisioner: kubernetes.io/no-provisioner
          },
        {
            apiVersion: v1,
            kind: PersistentVolume,
            metadata: { name: volume-w1-0 },
            spec:
              {
                capacity: { storage: 1Gi },
                accessModes: [ ReadWriteOnce ],
                storageClassName: local-w1,
                hostPath: { path: /volumes/w1-0 }
              }
          },
        {
            apiVersion: v1,
            kind: PersistentVolume,
            metadata: { name: volume-w1-1 },
            spec:
              {
                capacity: { storage: 1Gi },
                accessModes: [ ReadWriteOnce ],
                storageClassName: local-w1,
                hostPath: { path: /volumes/w1-1 }
              }
          },
        {
            apiVersion: v1,
            kind: PersistentVolume,
            metadata: { name: volume-w1-2 },
            spec:
              {
                capacity: { storage: 1Gi },
                accessModes: [ ReadWriteOnce ],
                storageClassName: local-w1,
                hostPath: { path: /volumes/w1-2 }
              }
          },
        {
            apiVersion: v1,
            kind: PersistentVolume,
            metadata: { name: volume-w1-3 },
            spec:
              {
                capacity: { storage: 1Gi },
                accessModes: [ ReadWriteOnce ],
                storageClassName: local-w1,
                hostPath: { path: /volumes/w1-3 }
              }
          },
        {
            apiVersion: v1,
            kind: PersistentVolume,
            metadata: { name: volume-w1-4 },
            spec:
              {
                capacity: { storage: 1Gi },
                accessModes: [ ReadWriteOnce ],
                storageClassName: local-w1,
                hostPath: { path: /volumes/w1-4 }
              }
          },
        {
            apiVersion: v1,
            kind: PersistentVolume,
            metadata: { name: volume-w1-5 },
            spec:
              {
                capacity: { storage: 1Gi },
                accessModes: [ ReadWriteOnce ],
                storageClassName: local-w1,
                hostPath: { path: /volumes/w1-5 }
              }
          },
        { apiVersion: v1, kind: Service, metadata: *a1, spec: { selector: { app: w1 }, ports: [ { port: 80 } ] } }
      ]
  network:
    loss: 0
    duplicate: 0
    reorder: 0
  clock:
    driftMax: 0
    skewMaxUs: 0
  workload: []
  faults:
    - { kind: partition, atMs: 12000, durationMs: 25000, side: [ kubeletOf/default/w1-0 ], direction: both }
  phases:
    chaosMs: 38000
    stayDown: []
