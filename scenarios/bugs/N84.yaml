id: N84
title: A LimitRange gives no requests to init containers
suite: control-plane
source: kubernetes plugin/pkg/admission/limitranger/admission.go, mergePodResourceRequirements, without the loop over init containers
violates: [apiserver/limits-hold]
faults: none
properties: [apiserver/limits-hold]
edits:
  - file: models/apiserver/admission/limit-ranger.ts
    find: 'const initContainers = pod.spec.initContainers?.map((container) => complete(container, "init container"));'
    replace: 'const { initContainers } = pod.spec;'
focus:
  system:
    masters: 1
    nodes: 2
    nodeOverrides: []
    images: [{ image: "job:*", exitsAfterMs: 500 }]
    objects:
      - apiVersion: v1
        kind: LimitRange
        metadata: { name: team, namespace: default }
        spec: { limits: [{ type: Container, defaultRequest: { cpu: 100m } }] }
      - apiVersion: apps/v1
        kind: Deployment
        metadata: { name: web, namespace: default }
        spec:
          replicas: 1
          selector: { matchLabels: { app: web } }
          template:
            metadata: { labels: { app: web } }
            spec: { initContainers: [{ name: wait, image: "job:v1" }], containers: [{ name: main, image: "app:v1" }] }
  workload: [{ kind: scale, atMs: 25000, resource: deployments, name: web, replicas: 2 }]
  faults: []
  phases: { chaosMs: 30000, stayDown: [] }
