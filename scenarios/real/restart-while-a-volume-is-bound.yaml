# The pod is nominated while it waits for its volume. For the next scheduler it fits nowhere, because the node has lost
# its label. The small pod then finds an empty node, which is kept for the nominated pod.
title: The scheduler restarts during the binding of a pod that never preempts
suite: scheduler
module: seatrial:real?suite=scheduler

system:
  masters: 1
  nodes: 1
  zones: 1
  objects:
    - { apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: { name: patient }, value: 100, preemptionPolicy: Never }
    - apiVersion: storage.k8s.io/v1
      kind: StorageClass
      metadata: { name: late }
      provisioner: kubernetes.io/no-provisioner
      volumeBindingMode: WaitForFirstConsumer
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: { name: data }
      spec: { storageClassName: late, accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
    - apiVersion: v1
      kind: PersistentVolume
      metadata: { name: only }
      spec: { storageClassName: late, accessModes: [ReadWriteOnce], capacity: { storage: 1Gi }, hostPath: { path: /data } }

workload:
  - { kind: label, atMs: 7000, resource: nodes, name: node-1, values: { disk: fast } }
  - kind: apply
    atMs: 8000
    objects:
      - apiVersion: v1
        kind: Pod
        metadata: { name: patient }
        spec:
          priorityClassName: patient
          nodeSelector: { disk: fast }
          containers: [{ name: main, image: "app:v1", resources: { requests: { cpu: "4" } } }]
          volumes: [{ name: data, persistentVolumeClaim: { claimName: data } }]
  - { kind: label, atMs: 8600, resource: nodes, name: node-1, values: { disk: slow } }
  - kind: apply
    atMs: 16000
    objects:
      - apiVersion: v1
        kind: Pod
        metadata: { name: small }
        spec:
          containers: [{ name: main, image: "app:v1", resources: { requests: { cpu: "1" } } }]

faults:
  - { kind: kill, atMs: 8500, target: scheduler-1, downMs: 500 }

phases: { chaosMs: 20000, settleMs: 60000 }

expect:
  verdict: violated
  finding: nomination-of-a-pod-that-never-preempts
  property: scheduler/nominations-end
