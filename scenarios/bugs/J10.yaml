id: J10
title: A CronJob trims its newest Jobs, not its oldest
suite: control-plane
source: kubernetes pkg/controller/cronjob/cronjob_controllerv2.go, removeOldestJobs
violates: [workloads/batch/cron-deletes-old-jobs]
faults: none
edits:
  - file: models/controllers/cronjob/index.ts
    find: '(started(one) < started(two) ? -1 : 1)'
    replace: '(started(one) < started(two) ? 1 : -1)'
