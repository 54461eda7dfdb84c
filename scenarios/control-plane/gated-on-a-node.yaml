title: A DaemonSet whose template has a node and a scheduling gate gets no pod, and need not converge
suite: control-plane
system:
  masters: 1
  nodes: 1
  objects:
    - apiVersion: apps/v1
      kind: DaemonSet
      metadata: { name: agent }
      spec:
        selector: { matchLabels: { app: agent } }
        template:
          metadata: { labels: { app: agent } }
          spec:
            nodeName: node-1
            schedulingGates: [{ name: example.com/hold }]
            containers: [{ name: main, image: "app:v1" }]
phases: { chaosMs: 5000 }
expect: { verdict: holds, excused: true }
