id: J06
title: A Job removes finalizers although it could not record their pods
suite: control-plane
source: kubernetes pkg/controller/job/job_controller.go, flushUncountedAndRemoveFinalizers
violates: [workloads/batch/job-pods-stay-until-counted]
faults: conflict, lost answer
edits:
  - file: models/controllers/job/track.ts
    find: "  if (job === null) return retry(errorOf(response));\n  wrote(turn, job, response);\n  remember("
    replace: "  if (job === null) return removeFinalizers(turn, task.sight, task.pods, task.full);\n  wrote(turn, job, response);\n  remember("
