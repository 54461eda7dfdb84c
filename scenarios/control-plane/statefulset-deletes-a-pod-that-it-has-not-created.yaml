title: A parallel StatefulSet begins an update while the claim of its missing pod is about to go
suite: control-plane
component: statefulset

system:
  objects:
    - apiVersion: apps/v1
      kind: StatefulSet
      metadata: { name: web }
      spec:
        podManagementPolicy: Parallel
        updateStrategy: { type: RollingUpdate }
        persistentVolumeClaimRetentionPolicy: { whenScaled: Delete }
        volumeClaimTemplates:
          - metadata: { name: data }
            spec: &claim { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
        selector: { matchLabels: { app: web } }
        template:
          metadata: { labels: { app: web } }
          spec: { containers: [{ name: main, image: "app:v1" }] }
      status: { replicas: 1, currentReplicas: 1, currentRevision: web-r1 }
    - apiVersion: apps/v1
      kind: ControllerRevision
      metadata:
        name: web-r1
        labels: { app: web }
        ownerReferences: [{ apiVersion: apps/v1, kind: StatefulSet, name: web, uid: statefulset-web, controller: true }]
      revision: 1
      data:
        spec:
          template:
            $patch: replace
            metadata: { labels: { app: web } }
            spec: { containers: [{ name: main, image: "app:v0" }] }
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data-web-0
        ownerReferences: [{ apiVersion: v1, kind: Pod, name: web-0, uid: earlier, controller: true }]
      spec: *claim

phases: { chaosMs: 2100 }

expect:
  verdict: violated
  property: workloads/apps/statefulset-changes-are-justified
  finding: statefulset-recreates-an-outdated-pod
