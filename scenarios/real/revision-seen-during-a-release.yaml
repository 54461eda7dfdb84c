# The controller lists the revisions after it has claimed the pods, so it finds the one that its first sync has created.
title: A StatefulSet's new revision reaches the cache while a pod is being released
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
        selector: { matchLabels: { app: web } }
        template:
          metadata: { labels: { app: web } }
          spec: { containers: [{ name: main, image: "app:v1" }] }

workload:
  - { kind: label, atMs: 300, resource: pods, name: web-0, values: { app: other } }

faults:
  - { kind: clog, atMs: 0, durationMs: 400, from: api-1, to: controller-manager-1, messages: [apiWatchEvents controllerrevisions] }
  - { kind: clog, atMs: 290, durationMs: 200, from: controller-manager-1, to: api-1, messages: [apiCall patch pods] }

phases: { chaosMs: 2100 }

expect: { verdict: holds, regressionOf: workloads/apps/pods-match-their-template }
