title: A suspended Job fails to delete its ready pod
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
          spec: &pod { restartPolicy: Never, containers: [{ name: main, image: "app:v1" }] }
    - apiVersion: v1
      kind: Pod
      metadata:
        name: work-1
        labels: { app: work }
        ownerReferences: [{ apiVersion: batch/v1, kind: Job, name: work, uid: job-work, controller: true }]
      spec: *pod
      status: { phase: Running, conditions: [{ type: Ready, status: "True" }] }

faults:
  - kind: refuse
    atMs: 0
    on: { process: controller-manager-1, effect: send, detail: apiCall delete pods, edge: before }
    from: controller-manager-1
    to: api-1
    durationMs: 0

phases: { chaosMs: 8100 }

expect:
  verdict: violated
  property: workloads/batch/job-status-is-true
  finding: kubernetes-142922
