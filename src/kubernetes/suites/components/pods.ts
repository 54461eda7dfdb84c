/** Pods in every stage of their life, as controllers find them. */
import { DELETION_COST_ANNOTATION } from "../../../../models/machinery/well-known.ts";
import { mostly, weighted } from "../../../engine/generators/arbitrary.ts";
import { type Arbitrary, fc } from "../../../engine/harness/fast-check.ts";
import type { ManifestSpec } from "../../cluster/scenario/schema.ts";
import { overlay } from "../shared/overlay.ts";
import { ago, controlledBy, listOf, oneOf, withProbability } from "./component.ts";

export const LABELS = { app: "web" };

/** A pod template with a sidecar. Both of its containers request CPU and memory. */
export const TEMPLATE = {
  metadata: { labels: LABELS },
  spec: {
    initContainers: [
      {
        name: "proxy",
        image: "app:v1",
        restartPolicy: "Always",
        resources: { requests: { cpu: "50m", memory: "32Mi" } },
      },
    ],
    containers: [{ name: "main", image: "app:v1", resources: { requests: { cpu: "100m", memory: "64Mi" } } }],
  },
};

/** The metadata of an object that is being deleted, and that a finalizer holds. */
export const BEING_DELETED = { deletionTimestamp: ago(5), finalizers: ["example.com/hold"] };

/** Generates the metadata of an owner, which is being deleted in a few cases. */
export const ownerMetadata = withProbability(0.06, oneOf(BEING_DELETED));

/**
 * Generates the part of an object that relates it to the owner `web`. Most objects belong to that owner. The others
 * are orphans, have lost its labels, belong to another owner or to an earlier one of that name, or are in another
 * namespace.
 */
export function membership(kind: string, apiVersion = "apps/v1"): Arbitrary<object> {
  const own = controlledBy(kind, "web", apiVersion);
  return weighted<object>(
    [60, { metadata: own }],
    [3, {}],
    [2, { metadata: { ...own, labels: { app: "other" } } }],
    [1, { metadata: { labels: { app: "other" } } }],
    [1, { metadata: controlledBy(kind, "other", apiVersion) }],
    [1, { metadata: { ownerReferences: [{ ...own.ownerReferences[0], uid: "earlier" }] } }],
    [1, { metadata: { namespace: "other" } }],
  );
}

/** Ages in seconds, on both sides of the limits at which controllers treat a pod differently. */
const age = fc.constantFrom(5, 14, 16, 20, 29, 31, 200, 290, 310, 4000);

/**
 * Generates the choices that make up the state of a pod. Most of them have one usual value, so that two pods often
 * differ in one respect only.
 */
const stage = fc.record({
  phase: weighted([12, "Running"], [2, "Pending"], [1, "Unknown"], [1, "Failed"], [1, "Succeeded"]),
  node: weighted([8, "node-1"], [4, "node-2"], [1, ""]),
  isReady: weighted([5, true], [1, false]),
  ages: fc.tuple(age, age),
  restarts: fc.tuple(weighted([3, 0], [1, 2]), weighted([3, 0], [1, 1])),
  deletion: withProbability(
    0.12,
    fc.constantFrom(-20, 20, 40).map((due) => ({ deletionTimestamp: ago(due), deletionGracePeriodSeconds: 30 })),
  ),
  cost: withProbability(
    0.15,
    oneOf(...["-1", "0", "7"].map((cost) => ({ annotations: { [DELETION_COST_ANNOTATION]: cost } }))),
  ),
});

type Stage = typeof stage extends Arbitrary<infer S> ? S : never;

/** The choices that make a pod available. */
const AVAILABLE: Partial<Stage> = { phase: "Running", node: "node-1", isReady: true, ages: [4000, 310], deletion: {} };

/** Returns the part of a pod that its life has given it: its node, its times and its status. */
function lifeAt({ phase, node, isReady, ages, restarts, deletion, cost }: Stage): object {
  const [created, changed] = [ago(Math.max(...ages)), ago(Math.min(...ages))];
  const metadata = { creationTimestamp: created, ...cost, ...(node !== "" && deletion) };
  if (node === "") return { metadata, status: { phase: "Pending" } };
  const ready = isReady && phase === "Running";
  const statusOf = (name: string, restartCount: number) => [
    { name, image: "app:v1", imageID: "", ready, restartCount },
  ];
  const status = {
    phase,
    startTime: created,
    conditions: [{ type: "Ready", status: ready ? "True" : "False", lastTransitionTime: changed }],
    containerStatuses: statusOf("main", restarts[0]),
    initContainerStatuses: statusOf("proxy", restarts[1]),
  };
  return { metadata, spec: { nodeName: node }, status };
}

/**
 * Generates `countMin` to `countMax` pods of {@link TEMPLATE}, named after `prefix`. In half of all lists, most pods are
 * available, because many decisions are only made then.
 *
 * @param part generates further fields of each pod
 */
export function somePods(
  prefix: string,
  countMax: number,
  part: Arbitrary<object>,
  countMin = 0,
): Arbitrary<readonly ManifestSpec[]> {
  const pod = fc.tuple(stage, part, mostly(true));
  return fc.tuple(listOf(pod, countMin, countMax), fc.boolean()).map(([pods, isCalm]) =>
    pods.map(([stage, part, isAvailable], i) => {
      const parts = [lifeAt(isCalm && isAvailable ? { ...stage, ...AVAILABLE } : stage), part];
      const named = {
        apiVersion: "v1",
        kind: "Pod",
        ...TEMPLATE,
        metadata: { name: `${prefix}-${i + 1}`, labels: LABELS },
      };
      return parts.reduce<ManifestSpec>(overlay, named);
    }),
  );
}

/** Returns a ReplicaSet of {@link TEMPLATE}. `part` is merged into it. */
export function replicaSet(name: string, replicas: number, part: object = {}): ManifestSpec {
  const spec = { replicas, selector: { matchLabels: LABELS }, template: TEMPLATE };
  return overlay({ apiVersion: "apps/v1", kind: "ReplicaSet", metadata: { name, labels: LABELS }, spec }, part);
}
