id: K44
title: The endpoint slice controller does not watch its slices
suite: control-plane
source: kubernetes#85353
violates: [workloads/endpoints-follow-pods, network/idle-slices-are-done]
faults: manual edit
edits:
  - file: models/controllers/endpointslice/index.ts
    find: |2
        case "endpointslices":
          sliceChanged(turn, event);
          return;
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
            kind: Deployment,
            spec:
              {
                replicas: 2,
                selector: { matchLabels: { app: w1 } },
                strategy: { type: RollingUpdate, rollingUpdate: { maxSurge: 1, maxUnavailable: 1 } },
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
            metadata: &a1 { name: w1, namespace: default, labels: { app: w1 } }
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
  workload:
    - {
        kind: patch,
        atMs: 15000,
        session: 0,
        resource: endpointslices,
        namespace: default,
        name: w1-*,
        type: merge,
        patch: { endpoints: [] }
      }
  faults: []
  phases:
    chaosMs: 20000
    stayDown: []
