id: statefulset-deletes-its-current-revision
title: A StatefulSet deletes its current revision when it fails to create the next one
reference: unreported; pkg/controller/statefulset/stateful_set_control.go, UpdateStatefulSet
affects: Kubernetes 1.36.3
evidence: reproduced
reproducedOn: simulator
severity: minor
consequence: The set cannot be rolled back to its last template, and pods below a partition get the new template.
preconditions: No pod has the current revision, the history is at its limit, and a write of a ControllerRevision fails.
suites: [control-plane, scheduler, network]
properties: [workloads/apps/history-is-kept]
scenario: scenarios/control-plane/revision-refused-without-pods.yaml
# After that error, truncateHistory gets no current and no update revision. The fix leaves the history alone then.
edits:
  - file: models/controllers/statefulset/sync.ts
    find: "left: surplusRevisions(sight, []), error"
    replace: "left: [], error"
