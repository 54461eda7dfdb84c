# The first sync has stabilization windows of zero, and scales down. The removal of `behavior` then lengthens the window,
# in which the initial size of the target must not count.
title: An autoscaler's stabilization window grows after it has scaled down
suite: control-plane
system:
  nodes: 0
  config: { controllers: { horizontal-pod-autoscaler: { syncUs: 1000000, downscaleStabilizationUs: 5000000 } } }
  objects:
    - apiVersion: autoscaling/v2
      kind: HorizontalPodAutoscaler
      metadata: { name: web, annotations: { load.seatrial/cpu: 126m, load.seatrial/memory: 40Mi } }
      spec:
        scaleTargetRef: { apiVersion: apps/v1, kind: ReplicaSet, name: web }
        maxReplicas: 30
        metrics:
          - type: Resource
            resource: { name: cpu, target: { type: Utilization, averageUtilization: 150 } }
          - type: Resource
            resource: { name: memory, target: { type: Utilization, averageUtilization: 150 } }
        behavior:
          scaleUp:
            stabilizationWindowSeconds: 0
            selectPolicy: Min
            policies: [ { type: Percent, value: 100, periodSeconds: 8 } ]
            tolerance: "0.02"
          scaleDown: { stabilizationWindowSeconds: 0, selectPolicy: Min, tolerance: "0.2" }
    - apiVersion: apps/v1
      kind: ReplicaSet
      metadata: { name: web, labels: { app: web } }
      spec:
        replicas: 2
        selector: { matchLabels: { app: web } }
        template: { metadata: { labels: { app: web } }, spec: { containers: [ { name: main, image: app:v1 } ] } }
    - apiVersion: v1
      kind: Pod
      metadata: { name: web-1, labels: { app: web } }
      spec:
        initContainers:
          - name: proxy
            image: app:v1
            restartPolicy: Always
            resources: { requests: { cpu: 50m, memory: 32Mi } }
        containers: [ { name: main, image: app:v1, resources: { requests: { cpu: 100m, memory: 64Mi } } } ]
      status:
        phase: Running
        startTime: 2025-12-31T23:55:10Z
        conditions: [ { type: Ready, status: "True", lastTransitionTime: 2025-12-31T23:59:31Z } ]
        containerStatuses: [ { name: main, image: app:v1, imageID: "", ready: true, restartCount: 0 } ]
        initContainerStatuses: [ { name: proxy, image: app:v1, imageID: "", ready: true, restartCount: 0 } ]
component: horizontal-pod-autoscaler
workload:
  - kind: patch
    atMs: 1000
    resource: horizontalpodautoscalers
    name: web
    patch: { spec: { behavior: null } }
phases: { chaosMs: 2100 }
expect: { verdict: holds, regressionOf: workloads/apps/autoscalers-follow-their-metrics }
