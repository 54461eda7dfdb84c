# Bug fixes that Kubernetes has merged since the modelled release, as edits of the models. No property may fail with
# them. docs/internals/fidelity.md lists all such fixes, and controls.e2e.test.ts describes the fields.

- pullRequests: [136833]
  title: A StatefulSet with the strategy OnDelete completes its update
  components: [statefulset]
  finding: kubernetes-73492
  edits:
    - file: models/controllers/statefulset/status.ts
      find: "    isRollingUpdate(set) &&\n"
      replace: ""

- pullRequests: [137666]
  title: A parallel StatefulSet first replaces its unavailable pods, whatever its maxUnavailable
  components: [statefulset]
  finding: kubernetes-137409
  edits:
    - file: models/controllers/statefulset/plan.ts
      find: |2
          for (let target = replicas.length - 1; target >= partitionOf(sight.set) && room > 0; target--) {
            const pod = replicas[target]!;
      replace: |2
          const isFree = (pod: Pod) => !isOrdered(sight.set) && isUnavailable(turn, sight, pod);
          for (const pod of replicas.slice(partitionOf(sight.set)).toReversed())
            if (isFree(pod) && isOutdated(sight, pod) && !isDeleting(pod) && !isPodTerminal(pod)) deleteForUpdate(planner, pod);
          for (let target = replicas.length - 1; target >= partitionOf(sight.set) && room > 0; target--) {
            const pod = replicas[target]!;
            if (isFree(pod)) continue;

- pullRequests: [141057]
  title: A parallel StatefulSet deletes its surplus pods before it creates the missing ones
  components: [statefulset]
  finding: kubernetes-141057
  edits:
    - file: models/controllers/statefulset/plan.ts
      find: |2
          const mayStop = isOrdered(set);
      replace: |2
          const mayStop = isOrdered(set);
          const early = mayStop ? [] : condemned.splice(0);
          for (const pod of early) fixClaims(planner, pod);
          for (const pod of early) processCondemned(planner, pod, unhealthy);

- pullRequests: [141094]
  title: A StatefulSet ignores a pod whose ordinal has a leading zero
  components: [statefulset]
  finding: kubernetes-141094

- pullRequests: [136639]
  title: Every deletion of a pod queues a Deployment with the strategy Recreate
  components: [deployment]
  finding: kubernetes-128798
  edits:
    - file: models/controllers/deployment/observe.ts
      find: |2
          if (all.every(({ metadata }) => pods.byIndex("byController", metadata.uid ?? "").length === 0))
      replace: ""

# The second pull request restores the status write that the first one had dropped.
- pullRequests: [142650, 142902]
  title: A rollout that fails to scale a ReplicaSet writes its status, and is retried
  components: [deployment]
  finding: kubernetes-142650
  edits:
    - file: models/controllers/deployment/answers.ts
      find: |2
          switch (step!.kind) {
      replace: |2
          const scales = step!.kind === "scale" || step!.kind === "scaleOld";
          if (scales && hasFailed(response) && rest.some(({ kind }) => kind === "rolloutStatus")) {
            const error = isNamespaceTerminating(response) ? "" : errorOf(response);
            return { ...work, steps: [{ kind: "rolloutStatus" }, { kind: "fail", error }] };
          }
          switch (step!.kind) {
    - file: models/controllers/deployment/decide.ts
      find: |2
          if (down.length > 0 && !isStale) return then(work, ...down, { kind: "rolloutStatus" });
      replace: |2
          if (isStale) return then(work, ...down, { kind: "rolloutStatus" }, { kind: "fail", error: "stale status" });
          if (down.length > 0) return then(work, ...down, { kind: "rolloutStatus" });
    - file: models/controllers/deployment/steps.ts
      find: |2
            const after = stuckUntil(deployment, next, turn.wall);
      replace: |2
            if (work.steps[1]?.kind === "fail") return { kind: "go", work: { ...work, steps: work.steps.slice(1) } };
            const after = stuckUntil(deployment, next, turn.wall);

- pullRequests: [141329]
  title: The removal of an orphaned pod's finalizer is retried
  components: [job]
  finding: deleted-job-leaves-a-finalizer

- pullRequests: [142247]
  title: The deletion of a Job drops its expectations
  components: [job]
  finding: kubernetes-131917

- pullRequests: [142922]
  title: A pod that a Job has failed to delete still counts as ready
  components: [job]
  finding: kubernetes-142922

- pullRequests: [138951]
  title: The image of a volume counts like that of a container
  components: [scheduler]
  finding: kubernetes-138951

- pullRequests: [139161]
  title: The deletion of a pod that matches any anti-affinity term requeues the waiting pod
  components: [scheduling-queue]
  finding: kubernetes-139161

- pullRequests: [139162]
  title: The periodic retry also looks at gated pods
  components: [scheduling-queue]
  scenario: test/controls/gated-for-minutes.yaml
  edits:
    - file: models/scheduler/queue/places.ts
      find: '${gatingPlugin === "" ? "" : "~"}'
      replace: ""
    - file: models/scheduler/queue/queue.ts
      find: |2
          if (gatingPlugin !== "") return Number.POSITIVE_INFINITY;
      replace: ""
    - file: models/scheduler/queue/queue.ts
      find: |2
            if (pod === null || flushDue(turn, pod) > turn.now) break;
            requeue(turn, pod);
      replace: |2
            if (pod === null || flushDue(turn, pod) > turn.now) break;
            requeue(turn, pod.gatingPlugin === "" ? pod : { ...pod, since: turn.now });

- pullRequests: [141340]
  title: A spread constraint with an empty selector counts all pods of the namespace
  components: [scheduler, scheduling-queue]
  finding: kubernetes-141340

- pullRequests: [141785]
  title: Preemption respects a budget with an empty selector
  components: [scheduler]
  finding: kubernetes-141785

- pullRequests: [142623]
  title: A preemptor is tried again if its last victim was already gone
  components: [scheduling-queue]
  finding: kubernetes-141694

- pullRequests: [143261]
  title: The events of pods requeue a pod whose affinity selects their namespace by its labels
  components: [scheduling-queue]
  finding: kubernetes-141953

- pullRequests: [143765]
  title: The score of NodeResourcesFit counts pod-level requests
  components: [scheduler]
  finding: score-ignores-pod-level-requests
