id: K36
title: An ordered StatefulSet waits for a pod of a broken revision for ever
suite: control-plane
source: kubernetes#67250
violates: [workloads/statefulsets-converge, workloads/end-state-is-desired, workloads/apps/idle-statefulsets-are-done]
faults: bad template
properties: [workloads/statefulsets-converge]
edits:
  - file: models/controllers/statefulset/plan.ts
    find: |2
        if (turn.config.replacesBrokenPods && isOrdered(set) && isOld && isUpdated)
    replace: |2
        if (turn.config.replacesBrokenPods && isOrdered(set) && isOld && isUpdated && isPodTerminal(pod))
# A rollout that cannot succeed, followed by another one.
focus:
  system:
    objects:
      - apiVersion: apps/v1
        kind: StatefulSet
        metadata: { name: w1, namespace: default, labels: { app: w1 } }
        spec:
          replicas: 2
          serviceName: w1
          selector: { matchLabels: { app: w1 } }
          template:
            metadata: { labels: { app: w1 } }
            spec: { terminationGracePeriodSeconds: 1, containers: [{ name: main, image: "app:v1" }] }
  workload:
    - { kind: setImage, atMs: 12000, resource: statefulsets, name: w1, image: "missing:v1" }
    - { kind: setImage, atMs: 18000, resource: statefulsets, name: w1, image: "app:v2" }
  faults: []
  phases: { chaosMs: 25000, stayDown: [] }
