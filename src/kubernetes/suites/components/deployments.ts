/** Small inputs for the Deployment controller: the arithmetic of rollouts, their progress, and their history. */
import { deepEqual } from "../../../../models/machinery/equality.ts";
import { templateHash } from "../../../../models/machinery/hash.ts";
import type { Deployment, Pod, ReplicaSet } from "../../../../models/machinery/kinds/index.ts";
import { isPodTerminal } from "../../../../models/machinery/pods.ts";
import * as keys from "../../../../models/machinery/well-known.ts";
import { weighted } from "../../../engine/generators/arbitrary.ts";
import { fc } from "../../../engine/harness/suite/fast-check.ts";
import type { ManifestSpec } from "../../cluster/scenario/schema.ts";
import { asKubeObject } from "../../cluster/system/requests.ts";
import { asStored } from "../../cluster/system/stub-api.ts";
import { type Drawn, listOf, mixture } from "../shared/draws.ts";
import { objectRef, podRef, refOf } from "../shared/episode.ts";
import { deleting, patching, reporting } from "../shared/features/lifecycle/actions.ts";
import { overlay } from "../shared/overlay.ts";
import { anyOf, type Change, changing } from "./changes.ts";
import { ago, type Component, controlledBy, ofKind, oneOf, withProbability } from "./component.ts";
import { withConnectionFaults } from "./connection-faults.ts";
import { withMalformedCounts } from "./malformed.ts";
import {
  BEING_DELETED,
  LABELS,
  membership,
  ownerMetadata,
  replicaSet,
  somePods,
  TEMPLATE,
  workloadChange,
} from "./pods.ts";
import { withRefusals } from "./refusals.ts";
import { withConflict, withMissedDeletion } from "./replacements.ts";
import { foreignCondition, optionalFields, withOwnerChange } from "./workloads.ts";

const bound = fc.constantFrom<(number | string)[]>(0, 1, 2, 3, "10%", "25%", "50%", "100%");

const rollingUpdate = fc
  .record({ maxSurge: bound, maxUnavailable: bound })
  .filter(({ maxSurge, maxUnavailable }) => maxSurge !== 0 || maxUnavailable !== 0);

const FAILURE = {
  type: "ReplicaFailure",
  status: "True",
  reason: "FailedCreate",
  message: 'pods "web-" is forbidden: exceeded quota: all',
  lastTransitionTime: ago(20),
};

/** Generates the size of a ReplicaSet, by how many pods its counts fall short of that, and its rare fields. */
const set = fc.record({
  size: fc.constantFrom(0, 0, 1, 2, 3, 5, 8),
  missing: weighted([8, 0], [2, 1], [2, -1]),
  unavailable: weighted([3, 0], [1, 1], [1, 8]),
  relation: membership("Deployment"),
  /** Whether the pods that are not available are ready, as they are during `minReadySeconds`. */
  areReady: weighted([3, false], [1, true]),
  oddity: withProbability(
    0.2,
    oneOf(
      { metadata: BEING_DELETED },
      { metadata: { creationTimestamp: ago(500) } },
      { metadata: { annotations: { [keys.REVISION_HISTORY_ANNOTATION]: "1" } } },
      { metadata: { creationTimestamp: ago(100) } },
      { metadata: { annotations: null } },
      { spec: { minReadySeconds: 5 } },
      { status: { observedGeneration: 0, terminatingReplicas: null } },
      { status: { conditions: [FAILURE] } },
      { status: { terminatingReplicas: 1 } },
      { metadata: { annotations: { [keys.REVISION_ANNOTATION]: "7" } } },
      { status: { terminatingReplicas: null } },
    ),
  ),
});

/** Generates the condition Progressing, which was last updated before or after the progress deadline of 60 s. */
const progressing = fc
  .tuple(
    weighted<object>(
      [4, { status: "True", reason: "ReplicaSetUpdated" }],
      [1, { status: "True", reason: "NewReplicaSetCreated" }],
      [2, { status: "True", reason: "NewReplicaSetAvailable" }],
      [1, { status: "False", reason: "ProgressDeadlineExceeded" }],
      [1, { status: "Unknown", reason: "DeploymentPaused" }],
      [1, { status: "Unknown", reason: "DeploymentResumed" }],
    ),
    fc.constantFrom(5, 40, 58, 62, 200),
  )
  .map(([state, age]) => ({ type: "Progressing", ...state, lastUpdateTime: ago(age), lastTransitionTime: ago(200) }));

const choices = fc.record({
  /** The replicas at the last sync, and now if they have changed. */
  sizes: fc.tuple(fc.integer({ min: 1, max: 12 }), fc.oneof(fc.constant(null), fc.constant(null), fc.nat(12))),
  /**
   * The bounds of a rolling update, or null for the strategy Recreate, and how far the rollout is: anywhere, with all
   * replicas in use, with all sets scaled to zero, or with only the old ones scaled to zero.
   */
  rollout: mixture(
    [3, fc.tuple(rollingUpdate, weighted([3, "any"], [4, "full"], [1, "drained"], [2, "replaced"]))],
    [1, fc.tuple(fc.constant(null), weighted([1, "any"], [4, "drained"], [1, "replaced"]))],
  ),
  /** By how much `maxSurge` has been lowered since the sets were last scaled. */
  lostSurge: weighted([2, 0], [1, 1]),
  sets: listOf(set, 1, 4),
  /** The template is that of the last set, of none, or of the one before the last, as after a rollback. */
  offset: weighted([6, 0], [2, 1], [1, -1]),
  spec: fc.record({
    paused: weighted([4, false], [1, true]),
    minReadySeconds: weighted([4, 0], [1, 10]),
    progressDeadlineSeconds: weighted([9, 60], [1, 2 ** 31 - 1]),
    revisionHistoryLimit: fc.constantFrom(0, 1, 2, 10),
  }),
  metadata: ownerMetadata,
  optional: optionalFields,
  foreignCondition,
  /** Whether the last two sets have the same template. */
  hasTwins: weighted([11, false], [1, true]),
  /** Whether all sets report a failure, with reasons that differ. */
  allFail: weighted([14, false], [1, true]),
  /** The annotations of all sets. The longest history has room for exactly one more revision. */
  setAnnotations: withProbability(
    0.2,
    oneOf(
      { note: "old", own: "a" },
      ...["", "1,2", `${"1,".repeat(998)}10`, `${"1,".repeat(999)}10`].map((history) => ({
        [keys.REVISION_HISTORY_ANNOTATION]: history,
      })),
    ),
  ),
  /** The fields of a set that already has the name of the Deployment's next one. It has another owner or template. */
  collision: weighted<object | null>(
    [8, null],
    [1, { metadata: controlledBy("Deployment", "other") }],
    [1, { metadata: controlledBy("Deployment", "web"), spec: { template: { spec: { hostname: "other" } } } }],
  ),
  annotations: withProbability(0.15, oneOf({ note: "a" }, { [keys.LAST_APPLIED_ANNOTATION]: "{}" })),
  progressing: fc.option(progressing, { freq: 5 }),
  /** By how many pods the counts in the Deployment's status lag behind those of its sets. */
  lag: weighted([4, 0], [1, 1], [1, -1]),
  oldPods: somePods(
    "old",
    2,
    withProbability(0.5, oneOf({ status: { phase: "Failed" } }, { status: { phase: "Succeeded" } })),
    1,
  ),
});

type Choices = Drawn<typeof choices>;

const templateOf = (revision: number) => ({ metadata: { annotations: { revision: String(revision) } } });

/** Returns the replicas that a Deployment and its surge had at its last sync. */
function mostOf({ sizes: [before], rollout: [rollingUpdate] }: Choices): number {
  const { maxSurge = 0 } = rollingUpdate ?? {};
  return before + (typeof maxSurge === "number" ? maxSurge : Math.ceil((Number.parseInt(maxSurge, 10) * before) / 100));
}

/** Returns the size and the counts of each set, oldest first. */
function countsOf(drawn: Choices) {
  const { sets, sizes } = drawn;
  const [, stage] = drawn.rollout;
  const room = Math.max(0, mostOf(drawn) - sets.slice(0, -1).reduce((sum, { size }) => sum + size, 0));
  const last = { any: sets.at(-1)!.size, full: Math.min(sizes[0], room), drained: 0, replaced: sizes[0] }[stage]!;
  /** The share of its size that a set keeps if the Deployment has been scaled down during a rollout. */
  const share = sets.length > 1 ? Math.min(1, (sizes[1] ?? sizes[0]) / sizes[0]) : 1;
  return sets.map(({ size: own, missing, unavailable }, i) => {
    const size = i === sets.length - 1 ? last : stage === "any" || stage === "full" ? own : 0;
    const replicas = Math.max(0, size - missing);
    // The controller notices surplus available pods only in its oldest set (deployment-counts-pods-on-their-way-out).
    const mayExceed = i === 0 && size > 0 && sets.length - Number(drawn.offset < 0 || drawn.hasTwins) > 1;
    const most = mayExceed ? replicas : Math.min(Math.floor(size * share), replicas);
    return { size, replicas, available: Math.max(0, most - unavailable) };
  });
}

function objectsOf(drawn: Choices): readonly ManifestSpec[] {
  const { sizes, sets, offset, progressing, lag } = drawn;
  const [rollingUpdate] = drawn.rollout;
  const counts = countsOf(drawn);
  const replicaSets = counts.map(({ size, replicas, available }, i) => {
    const labels = { [keys.POD_TEMPLATE_HASH_LABEL]: `hash-${i + 1}` };
    const annotations = {
      ...drawn.setAnnotations,
      [keys.REVISION_ANNOTATION]: String(i + 1),
      [keys.DESIRED_REPLICAS_ANNOTATION]: String(sizes[0]),
      [keys.MAX_REPLICAS_ANNOTATION]: String(mostOf(drawn) + drawn.lostSurge),
    };
    const version = drawn.hasTwins && i === sets.length - 2 ? sets.length : i + 1;
    const failure = drawn.allFail && { conditions: [{ ...FAILURE, reason: i % 2 ? "FailedDelete" : "FailedCreate" }] };
    const usual = replicaSet(`web-${i + 1}`, size, {
      metadata: { labels, annotations, creationTimestamp: ago(100 - i) },
      spec: {
        minReadySeconds: drawn.spec.minReadySeconds,
        selector: { matchLabels: labels },
        template: { metadata: { ...templateOf(version).metadata, labels } },
      },
      status: {
        observedGeneration: 1,
        replicas,
        readyReplicas: sets[i]!.areReady ? replicas : available,
        availableReplicas: available,
        terminatingReplicas: 0,
        ...failure,
      },
    });
    const parts = [{ spec: { template: drawn.optional.spec.template } }, sets[i]!.relation, sets[i]!.oddity];
    return parts.reduce<ManifestSpec>(overlay, usual);
  });
  const [replicas, available] = (["replicas", "available"] as const).map((field) =>
    Math.max(0, counts.reduce((sum, one) => sum + one[field], 0) - lag),
  );
  const status = progressing && {
    observedGeneration: 1,
    replicas,
    updatedReplicas: Math.min(replicas!, counts.at(-1)!.replicas),
    readyReplicas: available,
    availableReplicas: available,
    terminatingReplicas: 0,
    conditions: [progressing],
  };
  const annotations = { [keys.REVISION_ANNOTATION]: String(sets.length), ...drawn.annotations };
  // With the strategy Recreate, the controller is stuck if it is scaled while several sets have replicas (kubernetes-125568).
  const mayScale = rollingUpdate !== null || counts.filter(({ size }) => size > 0).length < 2;
  const spec = {
    ...drawn.spec,
    replicas: (mayScale ? sizes[1] : null) ?? sizes[0],
    selector: { matchLabels: LABELS },
    strategy: rollingUpdate === null ? { type: "Recreate" } : { rollingUpdate },
    template: overlay(TEMPLATE, templateOf(sets.length + offset)),
  };
  const metadata = { name: "web", annotations, ...drawn.metadata };
  // Only the strategy Recreate looks at pods.
  const member = { labels: { [keys.POD_TEMPLATE_HASH_LABEL]: "hash-1" }, ...controlledBy("ReplicaSet", "web-1") };
  const pods = rollingUpdate === null ? drawn.oldPods.map((pod) => overlay(pod, { metadata: member })) : [];
  const deployment = overlay<ManifestSpec>(
    { apiVersion: "apps/v1", kind: "Deployment", metadata, spec, ...(status && { status }) },
    { ...drawn.optional, ...drawn.foreignCondition },
  );
  const colliding = drawn.collision !== null && offset > 0 ? [overlay(nextSetOf(deployment), drawn.collision)] : [];
  return [deployment, ...colliding, ...replicaSets, ...pods];
}

/** Returns an empty ReplicaSet with the name and the template that a Deployment gives to its next one. */
function nextSetOf(deployment: ManifestSpec): ManifestSpec {
  const { template } = (asStored(asKubeObject(deployment)) as Deployment).spec;
  return replicaSet(`web-${templateHash(template, null)}`, 0, { spec: { template } });
}

const deploymentObjects = withMalformedCounts(
  choices.map(objectsOf),
  keys.DESIRED_REPLICAS_ANNOTATION,
  keys.MAX_REPLICAS_ANNOTATION,
);

const WEB = objectRef("deployments", "default", "web");

const setsIn = (objects: readonly ManifestSpec[]) =>
  objects.filter(({ kind }) => kind === "ReplicaSet") as unknown as readonly ReplicaSet[];

/**
 * Returns a change of the template, if no rolling update has old pods to replace. No controller updates the statuses of
 * their sets, so a second rollout would meet the known finding deployment-counts-pods-on-their-way-out.
 */
function rollingOut(revision: number): Change {
  return (objects) => {
    const { strategy, template } = (objects[0] as unknown as Deployment).spec;
    const isOld = ({ spec }: ReplicaSet) =>
      !deepEqual(spec.template.metadata?.annotations, template.metadata?.annotations);
    const isRolling =
      strategy?.type !== "Recreate" && setsIn(objects).some((set) => isOld(set) && set.status?.availableReplicas);
    return isRolling ? null : patching(WEB, { spec: { template: templateOf(revision) } });
  };
}

/**
 * Makes all pods of the latest set available, except for those that it is deleting. The controller may have shrunk that
 * set if the Deployment has been scaled down, so nothing changes then (deployment-counts-pods-on-their-way-out).
 */
const becomingAvailable: Change = (objects) => {
  const latest = setsIn(objects).at(-1)!;
  const before = Math.max(
    ...setsIn(objects).map((set) => Number(set.metadata.annotations?.[keys.DESIRED_REPLICAS_ANNOTATION]) || 0),
  );
  if ((objects[0] as unknown as Deployment).spec.replicas! < before) return null;
  const count = Math.min(latest.spec.replicas ?? 1, latest.status?.replicas ?? 0);
  return reporting(refOf(latest), { readyReplicas: count, availableReplicas: count });
};

/**
 * Removes the old pods for which the strategy Recreate waits. Those that have ended go first. Otherwise, only a new
 * status of their set would tell the Deployment that the last running pod is gone, and no controller writes one here.
 */
const losingPods: Change = (objects) => (atMs) =>
  (objects.filter(({ kind }) => kind === "Pod") as unknown as readonly Pod[])
    .toSorted((one, other) => Number(isPodTerminal(other)) - Number(isPodTerminal(one)))
    .flatMap(({ metadata }) => deleting(podRef(metadata.name), { gracePeriodSeconds: 0 })(atMs));

const deploymentChange = fc.oneof(
  fc.constantFrom(rollingOut(1), rollingOut(9), becomingAvailable),
  workloadChange("deployments"),
  anyOf(
    ...[true, false].map((paused) => patching(WEB, { spec: { paused } })),
    ...["web-1", "web-2"].map((name) => deleting(objectRef("replicasets", "default", name))),
  ),
);

const SETS = ["ReplicaSet", "replicasets"] as const;
const inputs = withMissedDeletion(changing(deploymentObjects, [deploymentChange, fc.constant(losingPods)]), ...SETS);

/** A Deployment at any stage of a rollout or a rollback, which may have been scaled since its last sync. */
export const DEPLOYMENT: Component = withConnectionFaults(["replicasets", "replicasets", "deployments", "pods"], {
  weight: 3,
  subject: ofKind("Deployment"),
  durationMs: 2100,
  inputs: withRefusals(withConflict(withOwnerChange(inputs, ...SETS), ...SETS), "replicasets.apps"),
});
