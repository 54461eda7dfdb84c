id: job-pod-gone-before-it-was-seen
title: A Job keeps waiting for a new pod that loses its finalizer and is gone before its controller saw it
reference: unreported; pod-gone-before-it-was-seen is the same for ReplicaSets and DaemonSets
affects: Kubernetes 1.36.3
evidence: reproduced
reproducedOn: transcript
severity: stuck
consequence: The Job has no pods until an event queues it more than 5 minutes later, or until the next resync.
preconditions: A user removes a new pod's finalizer by hand and deletes the pod, while the controller's watch of pods is broken.
suites: [control-plane]
properties: [workloads/jobs-end]
scenario: scenarios/control-plane/job-pod-gone-before-it-was-seen.yaml
# After a broken watch, the new list lacks the pod, so its creation is never observed. The expectation expires after
# five minutes, but nothing queues the Job then. By the source, a pod that has lost its owner by then has the same
# effect. The fix stops expecting pods that an up-to-date cache lacks, or has without an owner.
edits:
  - file: models/controllers/job/manage.ts
    find: |2
          wrote(turn, sight.job, response);
    replace: |2
          wrote(turn, sight.job, response);
          const { made = {} } = turn.state;
          if (response?.kind === "object")
            turn.state = { ...turn.state, made: { ...made, [key]: [...(made[key] ?? []), keyOf(response.object)] } };
  - file: models/controllers/job/sync.ts
    find: |2
        const job = turn.view<Job>("jobs").byKey(key);
    replace: |2
        const { [key]: own, ...made } = turn.state.made ?? {};
        if (own !== undefined) turn.state = { ...turn.state, made };
        const expected = mapGet(turn.state.expectations, key);
        if (expected !== undefined && expected.creations > 0 && own?.some((pod) => !turn.view("pods").byKey(pod)?.metadata.ownerReferences?.length))
          turn.state = { ...turn.state, expectations: mapSet(turn.state.expectations, key, { ...expected, creations: 0 }) };
        const job = turn.view<Job>("jobs").byKey(key);
  # The list of those pods outlives the deletion of another Job.
  - file: models/controllers/job/sync.ts
    find: "retried: turn.state.retried,"
    replace: "retried: turn.state.retried, made: turn.state.made,"
  - file: models/controllers/job/types.ts
    find: "interface JobState {"
    replace: "interface JobState { readonly made?: Readonly<Record<string, readonly string[]>> | undefined;"
