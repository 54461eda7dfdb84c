# A claim gets the selector's matchLabels. Go omits the labels of the claim if there are none.
title: A StatefulSet whose selector has only expressions creates a claim
suite: control-plane
module: seatrial:real?suite=control-plane
component: statefulset

system:
  nodes: 1
  objects:
    - apiVersion: apps/v1
      kind: StatefulSet
      metadata: { name: web }
      spec:
        selector: { matchExpressions: [{ key: app, operator: In, values: [web] }] }
        template:
          metadata: { labels: { app: web } }
          spec: { containers: [{ name: main, image: "app:v1" }] }
        volumeClaimTemplates:
          - metadata: { name: data }
            spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }

phases: { chaosMs: 2100 }

expect: { verdict: holds, regressionOf: workloads/apps/statefulset-changes-are-justified }
