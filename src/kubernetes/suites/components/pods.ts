/** Pods in every stage of their life, as controllers find them. */
import { DELETION_COST_ANNOTATION } from "../../../../models/machinery/well-known.ts";
import { weighted } from "../../../engine/generators/arbitrary.ts";
import { type Arbitrary, fc } from "../../../engine/harness/fast-check.ts";
import type { ManifestSpec } from "../../cluster/scenario/schema.ts";
import { overlay } from "../shared/overlay.ts";
import { ago, listOf, oneOf, withProbability } from "./component.ts";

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

/** Generates the part of a pod that its life has given it: its node, its times and its status. */
const life: Arbitrary<object> = stage.map(({ phase, node, isReady, ages, restarts, deletion, cost }) => {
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
});

/**
 * Generates up to `countMax` pods of {@link TEMPLATE}, named after `prefix`.
 *
 * @param part generates further fields of each pod
 */
export function somePods(
  prefix: string,
  countMax: number,
  part: Arbitrary<object>,
): Arbitrary<readonly ManifestSpec[]> {
  return listOf(fc.tuple(life, part), 0, countMax).map((pods) =>
    pods.map((parts, i) => {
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
