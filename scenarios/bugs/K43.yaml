id: K43
title: A new service takes over the slices of a deleted one with the same name
suite: control-plane
source: kubernetes#47711
violates: [workloads/endpoints-follow-pods, network/slice-writes-match-the-view]
# Of Endpoints; in EndpointSlice, the collector then deletes what was taken for the successor's.
faults: none
edits:
  - file: models/controllers/endpointslice/reconcile.ts
    find: |2
        if (!isControlledBy(slice, service)) {
    replace: |2
        if (slice.metadata.namespace !== service.metadata.namespace) {
focus:
  system:
    masters: 3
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
    - { kind: delete, atMs: 12010, session: 0, resource: services, namespace: default, name: w1, wait: true }
    - {
        kind: apply,
        atMs: 12011,
        session: 0,
        objects:
          [
            {
                apiVersion: v1,
                kind: Service,
                metadata: { name: w1, namespace: default, labels: { app: w1 } },
                spec: { selector: { app: w1 }, ports: [ { port: 80 } ] }
              }
          ],
        manifests: []
      }
  faults: []
  phases:
    chaosMs: 20000
    stayDown: []
