title: A node gets the label that a DaemonSet needs while a pod of an earlier set with that name terminates there
suite: control-plane
module: seatrial:real?suite=control-plane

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
            containers: &containers
              - { name: main, image: "app:v1", lifecycle: { preStop: { sleep: { seconds: 15 } } } }

workload:
  - { kind: delete, atMs: 10000, resource: daemonsets, name: agent, propagation: Background }
  - kind: create
    atMs: 11000
    objects:
      - apiVersion: apps/v1
        kind: DaemonSet
        metadata: { name: agent }
        spec:
          selector: { matchLabels: { app: agent } }
          template:
            metadata: { labels: { app: agent } }
            spec: { nodeSelector: { role: agent }, containers: *containers }
  - { kind: label, atMs: 14000, resource: nodes, namespace: "", name: node-1, values: { role: agent } }

phases: { chaosMs: 40000 }

expect:
  verdict: violated
  finding: daemonset-counts-a-pod-of-its-predecessor
  property: workloads/apps/idle-daemonsets-are-done
