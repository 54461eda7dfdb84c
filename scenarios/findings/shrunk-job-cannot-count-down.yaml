id: shrunk-job-cannot-count-down
title: An Indexed Job is stuck if it shrinks, and its parallelism changes again before its controller has noticed
reference: unreported; the check came with kubernetes#123273
affects: Kubernetes 1.36.3
evidence: reproduced
suites: [control-plane, scheduler, network]
properties: [workloads/statuses-are-valid]
scenario: scenarios/control-plane/shrunk-job-cannot-count-down.yaml
# getStatusValidationOptions lets `succeeded` decrease only while completions equals parallelism, so every status is refused.
edits:
  - file: models/apiserver/kinds/job-status.ts
    find: " && spec.completions === spec.parallelism;"
    replace: ";"
