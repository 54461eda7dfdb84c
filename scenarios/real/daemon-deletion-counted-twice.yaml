# The surplus pod has two events. A sync begins between their handlers, so the second one counts for the pod that this
# sync deletes. Few orders of goroutines show it, so a change of the Go code may need another seed.
title: A DaemonSet deletes a surplus pod at once, and then begins its rolling update
suite: control-plane
module: seatrial:real?suite=control-plane
component: daemonset
seed: 54

system:
  nodes: 1
  objects:
    - { apiVersion: v1, kind: Node, metadata: { name: node-1 } }
    - { apiVersion: v1, kind: Node, metadata: { name: node-2 } }
    - { apiVersion: v1, kind: Node, metadata: { name: node-3 } }
    - apiVersion: apps/v1
      kind: DaemonSet
      metadata: { name: web }
      spec:
        selector: { matchLabels: { app: web } }
        template:
          metadata: { labels: { app: web } }
          spec: { containers: [{ name: main, image: "app:v2" }] }
      status:
        observedGeneration: 1
        desiredNumberScheduled: 3
        currentNumberScheduled: 3
        numberMisscheduled: 0
        numberReady: 3
        numberAvailable: 3
    - apiVersion: v1
      kind: Pod
      metadata:
        name: web-1
        labels: &labels { app: web, controller-revision-hash: old }
        ownerReferences: &owners [{ apiVersion: apps/v1, kind: DaemonSet, name: web, uid: daemonset-web, controller: true }]
      spec: { nodeName: node-1, containers: &old [{ name: main, image: "app:v1" }] }
      status: &ready { phase: Running, conditions: [{ type: Ready, status: "True" }] }
    - apiVersion: v1
      kind: Pod
      metadata:
        name: web-2
        labels: *labels
        ownerReferences: *owners
      spec: { nodeName: node-2, containers: *old }
      status: *ready
    - apiVersion: v1
      kind: Pod
      metadata:
        name: web-3
        labels: *labels
        ownerReferences: *owners
      spec: { nodeName: node-3, containers: *old }
      status: *ready
    - apiVersion: v1
      kind: Pod
      metadata:
        name: web-surplus
        labels: *labels
        ownerReferences: *owners
      spec: { nodeName: node-3, containers: *old, terminationGracePeriodSeconds: 0 }
      status: *ready

phases: { chaosMs: 2100 }

expect:
  verdict: violated
  finding: daemonset-miscounts-deletions
  property: workloads/apps/syncs-see-own-writes
