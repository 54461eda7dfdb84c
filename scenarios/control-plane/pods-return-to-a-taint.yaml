# The only node has a taint that all pods tolerate for 2 s. They need 3 s to get ready, so no workload comes to rest.
title: The successors of evicted pods return to the taint that evicts them
suite: control-plane

system:
  masters: 1
  nodes: 1
  images: [{ image: "app:*", readyAfterMs: 3000 }]
  objects:
    - { apiVersion: v1, kind: Service, metadata: { name: web }, spec: { selector: { app: web }, ports: [{ port: 80 }] } }
    - apiVersion: apps/v1
      kind: DaemonSet
      metadata: { name: log }
      spec:
        selector: { matchLabels: { app: log } }
        template:
          metadata: { labels: { app: log } }
          spec: &pod
            containers: [{ name: main, image: "app:v1", readinessProbe: { tcpSocket: { port: 80 }, periodSeconds: 1 } }]
            tolerations: [{ operator: Exists, effect: NoExecute, tolerationSeconds: 2 }]
    - apiVersion: apps/v1
      kind: Deployment
      metadata: { name: web }
      spec:
        selector: { matchLabels: { app: web } }
        template: { metadata: { labels: { app: web } }, spec: *pod }
    - apiVersion: apps/v1
      kind: StatefulSet
      metadata: { name: db }
      spec:
        serviceName: db
        selector: { matchLabels: { app: db } }
        template: { metadata: { labels: { app: db } }, spec: *pod }

workload:
  - { kind: taint, atMs: 10000, node: node-1, key: example.com/maintenance, effect: NoExecute }

phases: { chaosMs: 20000, settleMs: 100000 }

expect: { excused: true }

# Source: workloads/daemonsets-converge, control-plane, seed 521665
