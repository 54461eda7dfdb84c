title: A StatefulSet of two replicas finds a pod named db-01 with its labels
suite: control-plane
component: statefulset

system:
  objects:
    - apiVersion: apps/v1
      kind: StatefulSet
      metadata: { name: db }
      spec:
        replicas: 2
        podManagementPolicy: Parallel
        selector: { matchLabels: { app: db } }
        template:
          metadata: { labels: { app: db } }
          spec: { terminationGracePeriodSeconds: 1, containers: [{ name: main, image: "app:v1" }] }
    - apiVersion: v1
      kind: Pod
      metadata: { name: db-01, labels: { app: db } }
      spec: { containers: [{ name: main, image: "app:v1" }] }

phases: { chaosMs: 2100 }

expect:
  verdict: violated
  property: workloads/apps/statuses-match-the-view
  finding: kubernetes-141094
