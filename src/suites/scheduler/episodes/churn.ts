import type { ClusterOperation } from "../../../cluster/scenario/operations.ts";
import type { ManifestSpec } from "../../../cluster/scenario/schema.ts";
import { type Arbitrary, fc } from "../../../harness/fast-check.ts";
import {
  anyNode,
  type ClusterEpisodeContext,
  type EpisodeGenerator,
  episodeStart,
  kubectl,
  objectRef,
} from "../../kubernetes/episode.ts";
import { nodeChange, toleration } from "../../kubernetes/features/scheduling/nodes.ts";
import { weighted } from "../../shared/arbitrary.ts";
import { placedPodPlan, pod } from "../workloads.ts";
import { applyInSequence, podDeleted, schedulerFault, schedulerFaults, schedulerPoint } from "./actions.ts";

const APPS = ["red", "green", "blue"] as const;

/** Pods of one app, which arrive together. A few name their node, or another scheduler. */
function group(context: ClusterEpisodeContext, app: string) {
  return fc.record({
    plan: placedPodPlan(context, app, APPS),
    count: fc.integer({ min: 1, max: 4 }),
    afterMs: fc.constantFrom(0, 0, 100, 1000, 2500),
    more: fc.oneof(
      { weight: 14, arbitrary: fc.constant({}) },
      { weight: 1, arbitrary: fc.record({ nodeName: anyNode(context) }) },
      { weight: 1, arbitrary: fc.constant({ schedulerName: "other-scheduler" }) },
    ),
  });
}

/** A change of one of the pods, or of a node. Its time is set later. */
function change(context: ClusterEpisodeContext, pods: readonly ManifestSpec[]): Arbitrary<ClusterOperation> {
  const ofPod = fc.constantFrom(...pods).chain((manifest) => {
    const { name } = manifest["metadata"] as { readonly name: string };
    const { tolerations } = manifest["spec"] as { readonly tolerations: readonly object[] };
    const ref = objectRef("pods", "default", name);
    return fc.oneof(
      fc.constant(podDeleted(name, 0)),
      fc.constant(podDeleted(name, 0, { gracePeriodSeconds: 0 })),
      fc.constantFrom(...APPS).map((app) => kubectl.label(0, 3, ref, { app })),
      toleration.map((added) => kubectl.patch(0, 3, ref, { spec: { tolerations: [...tolerations, added] } })),
    );
  });
  return fc.oneof({ weight: 3, arbitrary: ofPod }, { weight: 1, arbitrary: nodeChange(context) });
}

/**
 * Groups of pods with any placements and priorities refer to each other. Pods and nodes then change in every way that
 * a queueing hint looks at, some of them in the middle of an attempt or a request.
 */
export const podChurn: EpisodeGenerator = (context) =>
  fc
    .tuple(episodeStart(context, 10_000), fc.nat(99), fc.tuple(...APPS.map((app) => group(context, app))))
    .chain(([atMs, id, groups]) => {
      const lists = groups.map(({ plan, count, more }) =>
        Array.from({ length: count }, (_, i) => pod(`${plan.app}-${id}-${i + 1}`, plan, more)),
      );
      const created = lists.flatMap((list, i) => applyInSequence(list, atMs + groups[i]!.afterMs, { session: i }));
      const when = fc.record(
        { atMs: fc.integer({ min: atMs, max: atMs + 8000 }), on: schedulerPoint },
        { requiredKeys: ["atMs"] },
      );
      return fc
        .record({
          changes: fc.array(fc.tuple(change(context, lists.flat()), when), { maxLength: 8, size: "max" }),
          faultKind: schedulerFault,
          faultAfterMs: fc.integer({ min: 0, max: 6000 }),
          faultMs: weighted([1, 300], [1, 3000]),
        })
        .map(({ changes, faultKind, faultAfterMs, faultMs }) => ({
          workload: [...created, ...changes.map(([operation, time]) => ({ ...operation, ...time }))],
          faults: schedulerFaults(faultKind, context, atMs + faultAfterMs, faultMs),
        }));
    });
