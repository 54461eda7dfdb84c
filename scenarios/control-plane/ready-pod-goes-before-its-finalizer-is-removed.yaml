title: A suspended Job finds its ready pod gone when it removes the finalizer
suite: control-plane
component: job

system:
  objects:
    - apiVersion: batch/v1
      kind: Job
      metadata: { name: work }
      spec:
        suspend: true
        manualSelector: true
        selector: { matchLabels: { app: work } }
        template:
          metadata: { labels: { app: work } }
          spec: { restartPolicy: Never, containers: [{ name: main, image: "app:v1" }] }
    - apiVersion: v1
      kind: Pod
      metadata:
        name: work-1
        labels: { app: work }
        finalizers: [batch.kubernetes.io/job-tracking]
        ownerReferences: [{ apiVersion: batch/v1, kind: Job, name: work, uid: job-work, controller: true }]
      spec: { nodeName: node-1, containers: [{ name: main, image: "app:v1" }] }
      status: { phase: Running, conditions: [{ type: Ready, status: "True" }] }

workload:
  - { kind: patch, atMs: 120, resource: pods, name: work-1, patch: { metadata: { finalizers: null } } }
  - { kind: delete, atMs: 150, resource: pods, name: work-1, gracePeriodSeconds: 0, wait: false }

faults:
  - { kind: clog, atMs: 0, durationMs: 400, from: controller-manager-1, to: api-1, messages: [apiCall patch pods] }

phases: { chaosMs: 8100 }

expect:
  verdict: violated
  property: workloads/batch/job-status-is-true
  finding: kubernetes-142922
