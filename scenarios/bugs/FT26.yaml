id: FT26
title: "Failures that a pod failure policy ignores cause no backoff delay"
suite: control-plane
source: "kubernetes PR 119434"
violates: [workloads/batch/job-waits-for-backoff]
faults: "none; a pod fails in a way that the policy of its Job ignores"
edits:
  - file: models/controllers/job/sync.ts
    find: "fresh.failed.map(finishedAt)),"
    replace: "fresh.failed.filter((pod) => countsFailure(cached, pod)).map(finishedAt)),"
