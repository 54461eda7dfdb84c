id: J11
title: A CronJob does not record the success of a Job that its history limit deletes
suite: control-plane
source: kubernetes pkg/controller/cronjob/cronjob_controllerv2.go, syncCronJob
violates: [workloads/batch/cron-status-is-true]
faults: none
edits:
  - file: models/controllers/cronjob/index.ts
    find: 'if (end === "Complete" && completed > lastSuccess)'
    replace: 'if (end === "Complete" && completed > lastSuccess && cron.spec.successfulJobsHistoryLimit !== 0)'
