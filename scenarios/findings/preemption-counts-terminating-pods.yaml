id: preemption-counts-terminating-pods
title: Preemption subtracts pods that a spread constraint never counted, and so chooses the wrong victims
reference: unreported; updateWithPod lacks the exceptions of countPodsMatchSelector (kubernetes#87621)
affects: Kubernetes 1.36.3
evidence: reproduced
reproducedOn: transcript
severity: delay
consequence: The right victim is preempted only once the terminating pod is gone, 29 s later in the reproduction.
preconditions: The preemptor has a required spread constraint, which a running and a terminating pod on one node both match.
suites: [scheduler, network, control-plane]
properties: [scheduler/victims-are-needed, scheduler/preempts-when-allowed, scheduler/statuses-say-why, scheduler/decisions-are-the-naive-ones, scheduler/filters-are-exact, scheduler/waiting-pods-fit-nowhere, scheduler/feasible-pods-are-bound, scheduler/nominations-end]
scenario: scenarios/scheduler/preemption-counts-terminating-pods.yaml
edits:
  - file: models/scheduler/plugins/pod-topology-spread.ts
    find: |2-
          const { constraint, tally } = count;
    replace: |2-
          const { constraint, tally } = count;
          if (other.pod.metadata.deletionTimestamp !== undefined) return count;
