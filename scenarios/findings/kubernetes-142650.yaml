id: kubernetes-142650
title: A rolling update is not retried after it has failed to scale an old ReplicaSet down
reference: kubernetes PR 142650, merged for 1.38
affects: Kubernetes 1.36.3
evidence: reproduced
reproducedOn: simulator
severity: delay
consequence: The rollout waits for the next event, or for its progress deadline, by default 10 minutes.
preconditions: The update of an old ReplicaSet fails for another reason than a conflict, and the sync has no new status to write.
suites: [control-plane, scheduler, network]
properties: [workloads/batch/failed-syncs-are-retried]
scenario: scenarios/control-plane/failed-scale-down-of-a-rollout.yaml
# rolling.go, reconcileOldReplicaSets, drops the error. The fix still writes the status first, as PR 142902 does.
edits:
  - file: models/controllers/deployment/answers.ts
    find: |2
            return hasFailed(response) ? scaleDownFailed(turn, next) : withScaled(next, response);
    replace: |2
            if (!hasFailed(response)) return withScaled(next, response);
            if (isNamespaceTerminating(response) || (response?.kind === "status" && response.status.reason === "Conflict"))
              return scaleDownFailed(turn, next);
            return scaleDownFailed(turn, { ...next, steps: [...rest, { kind: "fail", error: errorOf(response) }] });
  - file: models/controllers/deployment/steps.ts
    find: |2
          const after = stuckUntil(deployment, next, turn.wall);
    replace: |2
          if (work.steps[1]?.kind === "fail") return { kind: "go", work: { ...work, steps: work.steps.slice(1) } };
          const after = stuckUntil(deployment, next, turn.wall);
