# Published: kubernetes#110239, PR 110294: nothing woke the controller at the deadline of a Job, so that its pods ran on until something else happened.
id: HN46
title: A Job is not looked at when its active deadline comes
suite: control-plane
source: "kubernetes#110239, PR 110294"
violates: [workloads/batch/jobs-act-in-time]
faults: a Job with activeDeadlineSeconds whose pods run longer
edits:
  - file: models/controllers/job/sync.ts
    find: "    turn.enqueueAfter(keyOf(job), left);\n"
    replace: ""
# Not found at 366bd7d (seed 5, 60 s, 343 runs): (a) and (b): no generated Job has a deadline, and no property sees it. Confirmed by a run: a Job with a deadline of 30 s runs for 200 s, and nothing is violated.
