id: S15
title: Several pods get a ReadWriteOncePod claim
suite: scheduler
source: kubernetes concepts, Persistent Volumes, Access Modes
violates: [scheduler/bound-pods-passed-filters, scheduler/filters-are-exact]
faults: none
edits:
  - file: models/scheduler/plugins/volume-restrictions.ts
    find: '!isRestricted && uses === 0'
    replace: '!isRestricted'
