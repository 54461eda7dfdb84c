id: J12
title: A CronJob is not looked at when its next run is due
suite: control-plane
source: kubernetes pkg/controller/cronjob/utils.go, nextScheduleTimeDuration
violates: [workloads/batch/crons-act-in-time]
faults: none
edits:
  - file: models/controllers/cronjob/index.ts
    find: 'if (at === null) return untilNext(turn, cron);'
    replace: 'if (at === null) return DONE;'
