import { ZONE_LABEL } from "../../../../../models/machinery/well-known.ts";
import { weighted } from "../../../../engine/generators/arbitrary.ts";
import { type Arbitrary, fc } from "../../../../engine/harness/suite/fast-check.ts";
import type { ClusterOperation } from "../../../cluster/scenario/operations.ts";
import type { ManifestSpec } from "../../../cluster/scenario/schema.ts";
import type { WorkloadPatch } from "../../../cluster/scenario/workload-plan.ts";
import { listOf, mixture } from "../../shared/draws.ts";
import {
  anyNode,
  type ClusterEpisode,
  type ClusterEpisodeContext,
  type EpisodeGenerator,
  episodeStart,
  kubectl,
  nodeRef,
  podRef,
} from "../../shared/episode.ts";
import { nodeChange, nodePlans, toleration } from "../../shared/features/scheduling/nodes.ts";
import { IMAGES } from "../../shared/workloads.ts";
import { bareNode, inPool, taintsReplaced } from "../bare-nodes.ts";
import { placedPodPlan, pod } from "../workloads.ts";
import { podDeleted, schedulerFault, schedulerFaults, schedulerPoint } from "./actions.ts";

/** The parameters of a churn episode, in which pods are created and deleted. */
interface Site {
  readonly context: ClusterEpisodeContext;
  readonly atMs: number;
  readonly apps: readonly string[];
  /**
   * Patches that are applied to every pod of the episode, before the pod's own randomly drawn scheduling constraints.
   */
  readonly patches: readonly WorkloadPatch[];
  readonly nodeChange: Arbitrary<ClusterOperation>;
}

/** Generates a group of pods of one app, which are created together. A few specify their node, or another scheduler. */
function group({ context, apps, patches }: Site, app: string) {
  return fc.record({
    plan: placedPodPlan(context, app, apps).map((plan) => ({ ...plan, patches: [...patches, ...plan.patches!] })),
    count: fc.integer({ min: 1, max: 4 }),
    afterMs: fc.constantFrom(0, 0, 100, 1000, 2500),
    more: mixture(
      [14, fc.constant({})],
      [1, fc.record({ nodeName: anyNode(context) })],
      [1, fc.constant({ schedulerName: "other-scheduler" })],
    ),
  });
}

/** Generates a change of one of the pods, or of a node. The caller sets the operation's time. */
function change({ apps, nodeChange }: Site, pods: readonly ManifestSpec[]): Arbitrary<ClusterOperation> {
  const ofPod = fc.constantFrom(...pods).chain((manifest) => {
    const { name } = manifest["metadata"] as { readonly name: string };
    const { tolerations } = manifest["spec"] as { readonly tolerations: readonly object[] };
    const ref = podRef(name);
    return fc.oneof(
      fc.constant(podDeleted(name, 0)),
      fc.constant(podDeleted(name, 0, { gracePeriodSeconds: 0 })),
      fc.constantFrom(...apps).map((app) => kubectl.label(0, 3, ref, { app })),
      toleration.map((added) => kubectl.patch(0, 3, ref, { spec: { tolerations: [...tolerations, added] } })),
    );
  });
  return mixture([3, ofPod], [1, nodeChange]);
}

function churn(site: Site): Arbitrary<ClusterEpisode> {
  const { context, atMs, apps } = site;
  return fc.tuple(fc.nat(99), fc.tuple(...apps.map((app) => group(site, app)))).chain(([id, groups]) => {
    const lists = groups.map(({ plan, count, more }) =>
      Array.from({ length: count }, (_, i) => pod(`${plan.app}-${id}-${i + 1}`, plan, more)),
    );
    const arrivals = lists.map((list, i) => kubectl.create(atMs + groups[i]!.afterMs, i % 3, list));
    const when = fc.record(
      { atMs: fc.integer({ min: atMs, max: atMs + 8000 }), on: schedulerPoint },
      { requiredKeys: ["atMs"] },
    );
    const anyChange = change(site, lists.flat());
    return fc
      .record({
        changes: listOf(fc.tuple(anyChange, when), 0, 8),
        duringFault: fc.tuple(anyChange, site.nodeChange),
        faultKind: schedulerFault,
        faultAtMs: fc.integer({ min: atMs, max: atMs + 6000 }),
        faultMs: weighted([1, 300], [1, 3000]),
      })
      .map(({ changes, duringFault, faultKind, faultAtMs, faultMs }) => ({
        workload: [
          ...arrivals,
          ...changes.map(([operation, time]) => ({ ...operation, ...time })),
          ...duringFault.map((operation) => ({ ...operation, atMs: faultAtMs + 10 })),
        ],
        faults: schedulerFaults(faultKind, context, faultAtMs, faultMs),
      }));
  });
}

/**
 * Creates groups of pods with arbitrary placements and priorities that refer to each other. Pods and nodes then change
 * in every way that a queueing hint examines, sometimes in the middle of a scheduling attempt, a request or a fault.
 */
export const podChurn: EpisodeGenerator = (context) =>
  episodeStart(context, 10_000).chain((atMs) =>
    churn({ context, atMs, apps: ["red", "green", "blue"], patches: [], nodeChange: nodeChange(context) }),
  );

const POOL = "churn";
const BARE_APPS = ["amber", "coral", "jade", "onyx", "pearl", "ruby"];

/**
 * Generates the images that a node has, with their sizes in bytes. The sizes vary widely, because the image locality
 * score has a lower and an upper bound.
 */
const images = fc.record(
  Object.fromEntries([IMAGES.v1, IMAGES.slow, "init:v1"].map((name) => [name, fc.constantFrom(1e7, 8e8, 9e9)])),
  { requiredKeys: [] },
) as Arbitrary<Record<string, number>>;

/**
 * Generates an episode in which groups of pods with arbitrary scheduling constraints are created on Nodes without a
 * kubelet, and the pods and Nodes then change. It has twice as many pods as {@link podChurn}.
 */
export const barePodChurn: EpisodeGenerator = (given) =>
  fc.tuple(episodeStart(given, 10_000), fc.integer({ min: 2, max: 4 })).chain(([atMs, count]) => {
    const nodes = Array.from({ length: count }, (_, i) => `bare-${i + 1}`);
    const context = { ...given, cast: { ...given.cast, nodes } };
    // Commands for nodes must name one with a kubelet.
    const asPatch = (operation: ClusterOperation) => {
      if (operation.kind !== "taint") return operation;
      const { node, key, value, effect, remove } = operation;
      return taintsReplaced(node, remove || effect === "NoExecute" ? [] : [{ key, value, effect }]);
    };
    const deletion = anyNode(context).map((node) => kubectl.delete(0, 3, nodeRef(node)));
    const anyNodeChange = fc.oneof(nodeChange(context).map(asPatch), deletion);
    const site = { context, apps: BARE_APPS, patches: inPool(POOL), nodeChange: anyNodeChange };
    const drawn = fc.tuple(
      nodePlans(count),
      fc.tuple(...nodes.map(() => images)),
      churn({ ...site, atMs: atMs + 200 }),
    );
    return drawn.map(([plans, images, { workload, faults }]) => {
      const objects = plans.map((plan, i) => {
        const labels = { ...plan.labels, [ZONE_LABEL]: `zone-${(i % 2) + 1}` };
        return bareNode(nodes[i]!, POOL, { ...plan, labels, images: images[i]! });
      });
      return { workload: [kubectl.create(atMs, 0, objects), ...workload], faults };
    });
  });
