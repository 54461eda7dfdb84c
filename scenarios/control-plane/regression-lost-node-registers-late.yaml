# A kubelet asks to create its Node, and is then lost. The request is stored after that Node has been deleted.
title: A lost node that a late request registers again is deleted a second time
suite: control-plane
seed: 103371485
system:
  masters: 2
  nodes: 2
  config:
    apiServer:
      requestTimeoutMs: 10000
      storeTimeoutMs: 3000
      storeSilenceMs: 5000
      storeProbeMs: 2000
      historyMs: 10000
      bookmarkIntervalMs: 5000
      bookmarkBeforeEndMs: 1000
      freshWaitMs: 1000
      repairIntervalMs: 20000
      watchTimeoutMs: 20000
      compactionIntervalMs: 30000
      ringEventsMin: 20
      ringEventsMax: 400
    client:
      requestTimeoutMs: 4000
      pingAfterMs: 4000
      pingTimeoutMs: 2000
      backoffMs: 100
      backoffMaxMs: 3000
      watchTimeoutMs: 30000
    election: { leaseDurationMs: 5000, renewDeadlineMs: 3300, retryPeriodMs: 700 }
    controllers:
      statefulset: { replacesBrokenPods: true }
      node-lifecycle:
        nodeMonitorPeriodUs: 1000000
        nodeMonitorGraceUs: 6000000
        nodeStartupGraceUs: 8000000
        evictionIntervalUs: 2000000
        secondaryEvictionIntervalUs: 10000000
      job: { podBackoffUs: 1000000, podBackoffMaxUs: 10000000 }
      pod-garbage-collector: { periodUs: 5000000, quarantineUs: 10000000 }
      disruption: { deletionTimeoutUs: 20000000, staleTargetUs: 20000000 }
      namespace: { gracePeriodUs: 1000000 }
      daemonset: { failedPodsBackoffMaxUs: 20000000 }
    scheduler:
      podInitialBackoffMs: 200
      podMaxBackoffMs: 2000
      unschedulableFlushMs: 20000
      flushEveryMs: 5000
      bindTimeoutMs: 30000
    kubelet:
      leaseDurationSeconds: 8
      leaseRenewMs: 2000
      nodeStatusUpdateMs: 2000
      nodeStatusReportMs: 20000
      statusSyncMs: 3000
      relistMs: 20000
      runtimeRequestTimeoutMs: 15000
      runtimeDownMs: 6000
      backoffMs: 1000
      backoffMaxMs: 8000
      imageBackoffMs: 1000
      imageBackoffMaxMs: 8000
      syncBackoffMs: 2000
      evictionMs: 5000
      pressureTransitionMs: 10000
    kubectl: { retryMs: 500, evictionRetryMs: 1000 }
network: { latencyMinUs: 100, latencyJitterUs: 50, tailDoublingsMax: 4 }
workload:
  - kind: apply
    atMs: 1000
    objects:
      - { apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: { name: important }, value: 1000 }
      - apiVersion: v1
        kind: Pod
        metadata: { name: old, namespace: default, labels: { app: old } }
        spec:
          containers:
            - name: main
              image: app:v1
              readinessProbe:
                httpGet: { path: /, port: 80, scheme: HTTP }
                initialDelaySeconds: 1
                periodSeconds: 3
                timeoutSeconds: 2
                failureThreshold: 1
                successThreshold: 2
          priorityClassName: system-node-critical
          nodeName: node-1
  - kind: apply
    atMs: 10000
    objects:
      - { apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: { name: important }, value: 1000 }
  - { kind: delete, atMs: 12000, resource: pods, name: w1-* }
  - { kind: delete, atMs: 33000, resource: pods, name: old }
faults:
  - { kind: crash, atMs: 26900, target: m2, downMs: 4500 }
  - { kind: kill, atMs: 32350, target: kubelet-1, downMs: 100 }
phases: { chaosMs: 33000, stayDown: [ node-1 ] }
expect: { verdict: holds, regressionOf: workloads/deleted-objects-go, variations: 0 }
