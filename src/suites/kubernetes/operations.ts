import type { ClusterOperation } from "../../cluster/scenario/operations.ts";
import type { WorkloadPlan } from "../../cluster/scenario/workload-plan.ts";
import type { Topology } from "../../cluster/system/process-ids.ts";
import { type Arbitrary, fc } from "../../harness/fast-check.ts";
import { session, workloadRef } from "./episode.ts";
import { IMAGES, manifestsOf } from "./workloads.ts";

/** The parameters of operations. */
export interface OperationContext {
  readonly cast: Topology;
  readonly chaosMs: number;
  readonly plans: readonly WorkloadPlan[];
}

/** The kinds of operation that are useful on their own, at random times. The others only appear in episodes. */
export const OPERATION_KINDS = [
  "scale",
  "setImage",
  "rolloutUndo",
  "rolloutRestart",
  "apply",
  "delete",
  "cordon",
  "uncordon",
  "drain",
  "taint",
  "label",
  "annotate",
  "rewrite",
] as const satisfies readonly ClusterOperation["kind"][];

export type OperationKind = (typeof OPERATION_KINDS)[number];

/** Generates an operation of one of these kinds; null if the run has no object for it. */
export function clusterOperation(
  kinds: readonly OperationKind[],
  context: OperationContext,
): Arbitrary<ClusterOperation | null> {
  if (kinds.length === 0) return fc.constant(null);
  const atMs = fc.integer({ min: Math.min(3000, context.chaosMs), max: context.chaosMs });
  return fc
    .tuple(fc.record({ atMs, session }), fc.oneof(...kinds.map((kind) => ofKind(kind, context))))
    .map(([when, operation]) => (operation === null ? null : ({ ...operation, ...when } as ClusterOperation)));
}

type Untimed = Record<string, unknown> & { readonly kind: string };

function ofKind(kind: OperationKind, { cast, plans }: OperationContext): Arbitrary<Untimed | null> {
  const some = (...kinds: WorkloadPlan["kind"][]) => plans.filter((plan) => kinds.includes(plan.kind));
  const on = (candidates: readonly WorkloadPlan[], rest: Arbitrary<object>): Arbitrary<Untimed | null> =>
    candidates.length === 0
      ? fc.constant(null)
      : fc.tuple(fc.constantFrom(...candidates), rest).map(([plan, more]) => ({ kind, ...workloadRef(plan), ...more }));
  const nothing = fc.constant({});
  const node = fc.record({ kind: fc.constant(kind), node: fc.constantFrom(...cast.nodes) });
  const rolling = some("Deployment", "StatefulSet", "DaemonSet");
  switch (kind) {
    case "scale":
      return on(
        some("Deployment", "ReplicaSet", "StatefulSet"),
        fc.record({ replicas: fc.integer({ min: 0, max: 6 }) }),
      );
    case "setImage":
      return on(rolling, fc.record({ container: fc.constant("*"), image: goodImage }));
    case "rolloutUndo":
      return on(rolling, fc.record({ toRevision: fc.constant(0) }));
    case "rolloutRestart":
      return on(rolling, nothing);
    case "apply":
      return plans.length === 0
        ? fc.constant(null)
        : manifestsToApply(plans).map((objects) => ({ kind, objects, manifests: [] }));
    case "delete":
      return on(
        plans,
        fc.record({
          wait: fc.boolean(),
          propagation: fc.constantFrom("Background", "Foreground", "Orphan"),
        }),
      );
    case "cordon":
    case "uncordon":
      return node;
    case "drain":
      return node.map((of) => ({ ...of, gracePeriodSeconds: -1, timeoutMs: 60_000 }));
    case "taint":
      return fc
        .tuple(node, fc.record({ effect: fc.constantFrom("NoSchedule", "NoExecute"), remove: fc.boolean() }))
        .map(([of, rest]) => ({ ...of, key: "example.com/maintenance", value: "", ...rest }));
    case "label":
    case "annotate":
      return on(plans, fc.record({ values: fc.constantFrom({ note: "a" }, { note: "b" }, { note: null }) }));
    case "rewrite":
      return on(plans, fc.record({ count: fc.integer({ min: 1, max: 20 }), everyMs: fc.constantFrom(20, 100, 500) }));
  }
}

/** An image whose program gets ready sooner or later. */
export const goodImage = fc.constantFrom(IMAGES.v1, IMAGES.v2, IMAGES.v2, IMAGES.slow, IMAGES.flaky, IMAGES.stubborn);

/** The manifests of a workload, possibly with other replicas, another image, and without one of its features. */
function manifestsToApply(plans: readonly WorkloadPlan[]) {
  return fc
    .tuple(fc.constantFrom(...plans), fc.integer({ min: 1, max: 5 }), goodImage, fc.boolean(), fc.nat(1000))
    .map(([plan, replicas, image, changes, pick]) => {
      const isJob = plan.kind === "Job" || plan.kind === "CronJob";
      const all = plan.patches ?? [];
      const patches = all.filter(({ csi }, i) => csi || plan.kind === "Job" || i !== pick % (2 * all.length));
      return manifestsOf({ ...plan, patches, ...(!isJob && changes && { replicas, image }) });
    });
}
