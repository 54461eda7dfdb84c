id: N85
title: An autoscaler never forgets the highest load, and takes no replicas away
suite: control-plane
source: kubernetes pkg/controller/podautoscaler/horizontal.go, stabilizeRecommendation, whose recommendations are never too old
violates: [workloads/autoscalers-converge]
faults: none
properties: [workloads/autoscalers-converge]
edits:
  - file: models/controllers/horizontal-pod-autoscaler/limits.ts
    find: 'history.recommendations.filter(({ at }) => at > now - us).map((one) => one.replicas);'
    replace: 'history.recommendations.map((one) => (us > 0 ? one.replicas : wanted));'
  - file: models/controllers/horizontal-pod-autoscaler/limits.ts
    find: 'const kept = history.recommendations.filter(({ at }) => at > now - Math.max(upUs, downUs));'
    replace: 'const kept = history.recommendations;'
focus:
  system:
    masters: 1
    nodes: 2
    nodeOverrides: []
    config: { controllers: { horizontal-pod-autoscaler: { downscaleStabilizationUs: 30000000 } } }
    objects:
      - apiVersion: apps/v1
        kind: Deployment
        metadata: { name: web, namespace: default }
        spec:
          replicas: 2
          selector: { matchLabels: { app: web } }
          template:
            metadata: { labels: { app: web } }
            spec: { containers: [{ name: main, image: "app:v1", resources: { requests: { cpu: 500m } } }] }
      - apiVersion: autoscaling/v2
        kind: HorizontalPodAutoscaler
        metadata: { name: web, namespace: default, annotations: { load.seatrial/cpu: "2" } }
        spec:
          scaleTargetRef: { apiVersion: apps/v1, kind: Deployment, name: web }
          minReplicas: 1
          maxReplicas: 6
          metrics: [{ type: Resource, resource: { name: cpu, target: { type: Utilization, averageUtilization: 80 } } }]
  workload: 
    - kind: patch
      atMs: 70000
      resource: horizontalpodautoscalers
      name: web
      type: merge
      patch: { metadata: { annotations: { load.seatrial/cpu: 300m } } }
  faults: []
  phases: { chaosMs: 75000, stayDown: [] }
