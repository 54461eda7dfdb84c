/** Pods in every stage of their life, as controllers find them. */
import type { Pod } from "../../../../models/machinery/kinds/index.ts";
import { isPodReady, isPodTerminal } from "../../../../models/machinery/pods.ts";
import { DELETION_COST_ANNOTATION } from "../../../../models/machinery/well-known.ts";
import { mostly, weighted } from "../../../engine/generators/arbitrary.ts";
import { type Arbitrary, fc } from "../../../engine/harness/suite/fast-check.ts";
import type { ManifestSpec } from "../../cluster/scenario/schema.ts";
import { type Drawn, listOf } from "../shared/draws.ts";
import { type ObjectRef, objectRef, refOf } from "../shared/episode.ts";
import { SIDECAR } from "../shared/features/apps/autoscalers.ts";
import { type Action, deleting, HOLD, patching, reporting } from "../shared/features/lifecycle/actions.ts";
import { overlay } from "../shared/overlay.ts";
import { anyOf, type Change } from "./changes.ts";
import { ago, controlledBy, oneOf, withProbability } from "./component.ts";

export const LABELS = { app: "web" };

/** A pod template with a sidecar. Both of its containers request CPU and memory. */
export const TEMPLATE = {
  metadata: { labels: LABELS },
  spec: {
    initContainers: [SIDECAR],
    containers: [{ name: "main", image: "app:v1", resources: { requests: { cpu: "100m", memory: "64Mi" } } }],
  },
};

/** The metadata of an object that is being deleted, and that a finalizer holds. */
export const BEING_DELETED = { deletionTimestamp: ago(5), deletionGracePeriodSeconds: 0, finalizers: [HOLD] };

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

type Stage = Drawn<typeof stage>;

/** The choices that make a pod available. */
const AVAILABLE: Partial<Stage> = { phase: "Running", node: "node-1", isReady: true, ages: [4000, 310], deletion: {} };

/** Returns the part of a pod that its life has given it: its node, its times and its status. */
function lifeAt({ phase, node, isReady, ages, restarts, deletion, cost }: Stage): object {
  const created = ago(Math.max(...ages));
  const changed = ago(Math.min(...ages));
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
      const metadata = { name: `${prefix}-${i + 1}`, labels: LABELS };
      return parts.reduce<ManifestSpec>(overlay, { apiVersion: "v1", kind: "Pod", ...TEMPLATE, metadata });
    }),
  );
}

/** Returns a ReplicaSet of {@link TEMPLATE}. `part` is merged into it. */
export function replicaSet(name: string, replicas: number, part: object = {}): ManifestSpec {
  const spec = { replicas, selector: { matchLabels: LABELS }, template: TEMPLATE };
  return overlay({ apiVersion: "apps/v1", kind: "ReplicaSet", metadata: { name, labels: LABELS }, spec }, part);
}

/** Reports a pod's phase and readiness as a kubelet does. The containers of a pod that ends have exited. */
function becoming(phase: string, ready: boolean): (ref: ObjectRef, pod: Pod) => Action {
  return (ref, { status }) =>
    (atMs) => {
      const now = ago(-Math.floor(atMs / 1000));
      const ended = { terminated: { exitCode: phase === "Failed" ? 1 : 0, finishedAt: now } };
      const state = phase === "Running" ? { running: { startedAt: now } } : ended;
      const containerStatuses = status?.containerStatuses?.map((one) => ({ ...one, ready, state }));
      const conditions = [
        ...(status?.conditions ?? []).filter(({ type }) => !type.endsWith("Ready")),
        ...["Ready", "ContainersReady"].map((type) => ({
          type,
          status: ready ? "True" : "False",
          lastTransitionTime: now,
        })),
      ];
      return reporting(ref, { phase, conditions, ...(containerStatuses && { containerStatuses }) })(atMs);
    };
}

/** Generates a change of a pod that is on a node and has not ended. */
export const podChange: Arbitrary<Change> = fc
  .tuple(
    fc.nat(6),
    fc.constantFrom<((ref: ObjectRef, pod: Pod) => Action)[]>(
      (ref, pod) => becoming("Running", !isPodReady(pod))(ref, pod),
      (ref, pod) => becoming("Running", !isPodReady(pod))(ref, pod),
      becoming("Failed", false),
      becoming("Succeeded", false),
      (ref) => deleting(ref),
      (ref) => deleting(ref, { gracePeriodSeconds: 0 }),
      (ref) => patching(ref, { metadata: { labels: { app: "other" } } }),
    ),
  )
  .map(([at, change]) => (objects) => {
    const pods = objects.filter(({ kind }) => kind === "Pod") as unknown as readonly Pod[];
    const live = pods.filter((pod) => pod.spec.nodeName !== undefined && !isPodTerminal(pod));
    const pod = live[at % live.length];
    return pod ? change(refOf(pod), pod) : null;
  });

/** Generates a change of the replicas or of `minReadySeconds` of the workload `web`, or its deletion. */
export function workloadChange(resource: string): Arbitrary<Change> {
  const web = objectRef(resource, "default", "web");
  return anyOf(
    ...[0, 1, 2, 4].map((replicas) => patching(web, { spec: { replicas } })),
    patching(web, { spec: { minReadySeconds: 20 } }),
    deleting(web),
    deleting(web, { propagation: "Foreground" }),
  );
}
