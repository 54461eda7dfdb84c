# Pods of a deleted node are in no snapshot, but neither InterPodAffinity nor VolumeRestrictions registers for that event.
title: A pod avoids the zone of another pod, whose node is deleted
suite: scheduler

system:
  masters: 1
  nodes: 2
  zones: 1
  config: { scheduler: { unschedulableFlushMs: 6000, flushEveryMs: 1000 } }
  objects:
    - apiVersion: v1
      kind: Pod
      metadata: { name: old, labels: { app: web } }
      spec:
        nodeName: node-2
        containers: [{ name: main, image: "app:v1" }]

workload:
  - kind: apply
    atMs: 8000
    objects:
      - apiVersion: v1
        kind: Pod
        metadata: { name: new }
        spec:
          affinity:
            podAntiAffinity:
              requiredDuringSchedulingIgnoredDuringExecution:
                - { topologyKey: topology.kubernetes.io/zone, labelSelector: { matchLabels: { app: web } } }
          containers: [{ name: main, image: "app:v1" }]
  - { kind: delete, atMs: 10000, resource: nodes, namespace: "", name: node-2, wait: false }

phases: { chaosMs: 20000 }

expect:
  verdict: violated
  finding: pods-of-a-deleted-node-in-the-way
  property: scheduler/waiting-pods-fit-nowhere
  reached: [scheduler/sometimes/refused-for-anti-affinity]
