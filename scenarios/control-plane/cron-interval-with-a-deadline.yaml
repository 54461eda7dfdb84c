# Source: kubernetes pkg/controller/cronjob/utils.go, mostRecentScheduleTime
title: A CronJob with an interval longer than its starting deadline never runs
suite: control-plane

system:
  masters: 1
  nodes: 1
  images: [{ image: "job:*", exitsAfterMs: 1000 }]
  objects:
    - apiVersion: batch/v1
      kind: CronJob
      metadata: { name: report }
      spec:
        schedule: "@every 1m"
        startingDeadlineSeconds: 30
        jobTemplate:
          spec: { template: { spec: { restartPolicy: Never, containers: [{ name: main, image: "job:v1" }] } } }

phases: { chaosMs: 80000, settleMs: 60000 }

expect:
  verdict: violated
  finding: cron-interval-with-a-deadline
  property: workloads/batch/crons-act-in-time
