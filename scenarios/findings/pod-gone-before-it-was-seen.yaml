id: pod-gone-before-it-was-seen
title: A ReplicaSet or DaemonSet does not replace a new pod that was deleted before its controller saw it
reference: unreported; a comment in kubernetes#129795 describes the lost events, and expects a delay of five minutes
affects: Kubernetes 1.36.3
evidence: reproduced
reproducedOn: transcript
severity: stuck
consequence: The set lacks a pod until an event queues it more than 5 minutes later, or until the next resync.
preconditions: A pod is created and deleted while the controller's watch of pods is broken.
suites: [control-plane, scheduler, network]
properties:
  - workloads/replicasets-converge
  - workloads/replication-controllers-converge
  - workloads/deployments-converge
  - workloads/daemonsets-converge
  - workloads/autoscalers-converge
  - workloads/end-state-is-desired
scenario: scenarios/control-plane/pod-gone-before-it-was-seen.yaml
# After a broken watch, the new list lacks the pod or has it with its deletionTimestamp, so its creation is never
# observed. The expectation expires after five minutes, but nothing queues the set before its next event or resync
# (controller_utils.go, ExpectationsTimeout). The fix stops expecting pods that are gone from an up-to-date cache.
# Reproduced for all three kinds with a list that lacks the pod. A list that has it terminating, or without an
# owner, was only read.
edits:
  - file: models/controllers/shared/writes.ts
    find: 'import { retry } from "./answers.ts";'
    replace: |-
      import { retry } from "./answers.ts";
      import { mapGet, mapSet } from "../../kernel/index.ts";
      import type { Expectations } from "../../machinery/client/expectations.ts";
      import { isDeleting } from "../../machinery/meta.ts";
  - file: models/controllers/shared/writes.ts
    find: |2
        const left = withoutWrites(writes, key);
    replace: |2
        const expected = turn.state.expectations && mapGet(turn.state.expectations, key);
        const made = (expected?.made ?? []).map((pod) => turn.view("pods").byKey(pod));
        if (made.some((pod) => pod === null || isDeleting(pod) || !pod.metadata.ownerReferences?.length) && expected!.creations > 0)
          turn.state = { ...turn.state, expectations: mapSet(turn.state.expectations!, key, { ...expected!, creations: 0 }) };
        const left = withoutWrites(writes, key);
  - file: models/controllers/shared/writes.ts
    find: |2
        const { name } = resourceOfKind(written.apiVersion, written.kind);
    replace: |2
        const { name } = resourceOfKind(written.apiVersion, written.kind);
        const isOfSet = name === "pods" && ["ReplicaSet", "ReplicationController", "DaemonSet"].includes(owner.kind);
        const expected = isOfSet ? mapGet(turn.state.expectations!, keyOf(owner)) : undefined;
        if (expected !== undefined && expected.creations > 0) {
          const made = [...(expected.made ?? []), keyOf(written)];
          turn.state = { ...turn.state, expectations: mapSet(turn.state.expectations!, keyOf(owner), { ...expected, made }) };
          turn.enqueue((owner.kind === "ReplicationController" ? "cache:" : "") + keyOf(owner));
        }
  # A ReplicationController does not wait for its cache, so a key of its own does. More syncs would hide other bugs.
  - file: models/controllers/replicaset/sync.ts
    find: |
      of = REPLICA_SETS): ReplicaSetOutcome {
    replace: |
      of = REPLICA_SETS): ReplicaSetOutcome {
        if (key.startsWith("cache:")) {
          const { expectations } = turn.state;
          const set = key.slice("cache:".length);
          if (awaitOwnWrites(turn, set) !== null) return { kind: "after", us: 1_000_000 };
          if (turn.state.expectations !== expectations) turn.enqueue(set);
          return DONE;
        }
  # The list of those pods outlives the other changes of an expectation.
  - file: models/machinery/client/expectations.ts
    find: "creations: old.creations - count,"
    replace: "made: old.made, creations: old.creations - count,"
  - file: models/machinery/client/expectations.ts
    find: "deletions: old.deletions - 1,"
    replace: "made: old.made, deletions: old.deletions - 1,"
  - file: models/machinery/client/expectations.ts
    find: "interface Expectation {"
    replace: "interface Expectation { readonly made?: readonly string[] | undefined;"
  - file: models/controllers/shared/writes.ts
    find: "readonly writes: Writes"
    replace: "readonly writes: Writes; readonly expectations?: Expectations"
