id: N56
title: A service keeps the endpoint of a pod that does not match its selector any more
suite: control-plane
source: kubernetes pkg/controller/util/endpoint, GetServicesToUpdateOnPodChange; a bug made up for this rule
violates: [workloads/endpoints-follow-pods, network/idle-slices-are-done]
faults: none
properties: [workloads/endpoints-follow-pods]
edits:
  - file: models/controllers/endpointslice/index.ts
    find: |2
            selects(service, pod.metadata.labels) ||
            (labelsChanged && old !== null && selects(service, old.metadata.labels))
    replace: |2
            selects(service, pod.metadata.labels)
# A user relabels a pod to take it out of its service, in order to debug it.
focus:
  system:
    objects:
      - apiVersion: v1
        kind: Pod
        metadata: { name: odd, namespace: default, labels: { app: web } }
        spec: { containers: [{ name: main, image: "app:v1" }] }
      - apiVersion: v1
        kind: Service
        metadata: { name: web, namespace: default }
        spec: { selector: { app: web }, ports: [{ port: 80 }] }
  workload:
    - { kind: label, atMs: 20000, session: 0, resource: pods, namespace: default, name: odd, values: { app: odd } }
  faults: []
  phases: { chaosMs: 25000, stayDown: [] }
