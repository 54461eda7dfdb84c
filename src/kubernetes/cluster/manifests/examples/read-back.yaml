# As `kubectl get … -o yaml` writes it: a list, with the status and all that the server has set.
apiVersion: v1
items:
- apiVersion: apps/v1
  kind: Deployment
  metadata:
    annotations:
      deployment.kubernetes.io/revision: "1"
    creationTimestamp: "2026-01-01T00:00:00Z"
    generation: 1
    labels:
      app: api
    managedFields:
    - apiVersion: apps/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:spec:
          f:replicas: {}
      manager: kubectl
      operation: Update
      time: "2026-01-01T00:00:00Z"
    name: api
    namespace: default
    resourceVersion: "812"
    uid: 6c0a1f5e-0d8f-4f0c-9a7e-5a1f8f1d2c3b
  spec:
    progressDeadlineSeconds: 600
    replicas: 2
    revisionHistoryLimit: 10
    selector:
      matchLabels:
        app: api
    strategy:
      rollingUpdate:
        maxSurge: 25%
        maxUnavailable: 25%
      type: RollingUpdate
    template:
      metadata:
        creationTimestamp: null
        labels:
          app: api
      spec:
        containers:
        - image: example/api:1.0
          imagePullPolicy: IfNotPresent
          name: api
          resources: {}
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
        dnsPolicy: ClusterFirst
        restartPolicy: Always
        schedulerName: default-scheduler
        securityContext: {}
        terminationGracePeriodSeconds: 30
  status:
    availableReplicas: 2
    conditions:
    - lastTransitionTime: "2026-01-01T00:00:10Z"
      lastUpdateTime: "2026-01-01T00:00:10Z"
      message: Deployment has minimum availability.
      reason: MinimumReplicasAvailable
      status: "True"
      type: Available
    observedGeneration: 1
    readyReplicas: 2
    replicas: 2
    updatedReplicas: 2
- apiVersion: batch/v1
  kind: Job
  metadata:
    creationTimestamp: "2026-01-01T00:00:00Z"
    generation: 1
    labels:
      batch.kubernetes.io/controller-uid: 0a1b2c3d-0d8f-4f0c-9a7e-5a1f8f1d2c3b
      batch.kubernetes.io/job-name: once
    name: once
    namespace: default
    resourceVersion: "900"
    uid: 0a1b2c3d-0d8f-4f0c-9a7e-5a1f8f1d2c3b
  spec:
    backoffLimit: 6
    completionMode: NonIndexed
    completions: 1
    manualSelector: false
    parallelism: 1
    podReplacementPolicy: TerminatingOrFailed
    selector:
      matchLabels:
        batch.kubernetes.io/controller-uid: 0a1b2c3d-0d8f-4f0c-9a7e-5a1f8f1d2c3b
    suspend: false
    template:
      metadata:
        creationTimestamp: null
        labels:
          batch.kubernetes.io/controller-uid: 0a1b2c3d-0d8f-4f0c-9a7e-5a1f8f1d2c3b
          batch.kubernetes.io/job-name: once
          controller-uid: 0a1b2c3d-0d8f-4f0c-9a7e-5a1f8f1d2c3b
          job-name: once
      spec:
        containers:
        - image: example/once:1.0
          imagePullPolicy: IfNotPresent
          name: once
          resources: {}
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
        dnsPolicy: ClusterFirst
        restartPolicy: Never
        schedulerName: default-scheduler
        securityContext: {}
        terminationGracePeriodSeconds: 30
  status:
    active: 1
    ready: 1
    startTime: "2026-01-01T00:00:00Z"
kind: List
metadata:
  resourceVersion: ""
