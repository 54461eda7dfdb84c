id: J09
title: A CronJob that forbids concurrency starts a Job beside a single active one
suite: control-plane
source: kubernetes pkg/controller/cronjob/cronjob_controllerv2.go, syncCronJob
violates: [workloads/batch/cron-starts-due-jobs]
faults: none
edits:
  - file: models/controllers/cronjob/index.ts
    find: 'concurrencyPolicy === "Forbid" && active.length > 0'
    replace: 'concurrencyPolicy === "Forbid" && active.length > 1'
