# The pods of a DaemonSet have a scheduling gate. One node never comes back, and a person deletes it.
title: A gated daemon pod stays after its node is deleted
suite: control-plane

system:
  masters: 1
  nodes: 2
  objects:
    - apiVersion: apps/v1
      kind: DaemonSet
      metadata: { name: agent, namespace: default }
      spec:
        selector: { matchLabels: { app: agent } }
        template:
          metadata: { labels: { app: agent } }
          spec: { schedulingGates: [{ name: example.com/quota }], containers: [{ name: main, image: "app:v1" }] }

phases: { chaosMs: 12000, settleMs: 70000, stayDown: [node-1] }

expect:
  verdict: violated
  property: workloads/daemonsets-converge
  finding: daemonset-ignores-a-deleted-node
  excused: true
