/**
 * Generates lists that race with writes. A list can only be wrong if an object changes between two of its reads, which
 * are a millisecond apart.
 */

import { type Arbitrary, fc } from "../../../../../engine/harness/suite/fast-check.ts";
import type { ClusterOperation } from "../../../../cluster/scenario/operations.ts";
import { listOf } from "../../draws.ts";
import { type ClusterEpisodeContext, episodeStart, kubectl, objectRef } from "../../episode.ts";
import { manifest, namespaceManifest } from "../../workloads.ts";
import type { ClusterPart } from "../feature.ts";

const NAMESPACE = "listed";
const COLLECTION = { resource: "configmaps", namespace: NAMESPACE };
const NAMES = ["a", "b", "c", "d", "e"];

const tier = fc.constantFrom("front", "back");

const selection = fc.record({
  labelSelector: fc.constantFrom("", "tier=front", "tier=front", "tier!=front"),
  fieldSelector: fc.constantFrom("", "", "metadata.name!=b"),
  chunkSize: fc.constantFrom(1, 2, 2, 3),
});

/** Three sessions move objects into and out of a selection without a pause, while a fourth lists them in small pages. */
export function listsDuringWrites(context: ClusterEpisodeContext): Arbitrary<ClusterPart> {
  const { sessions = 4 } = context;
  // The last sessions seldom wait for a long command.
  const session = (i: number) => Math.max(0, sessions - 1 - i);
  return fc
    .record({
      atMs: episodeStart(context, 0),
      tiers: listOf(tier, NAMES.length),
      writes: listOf(fc.tuple(fc.constantFrom(...NAMES), tier), 15),
      lists: listOf(selection, 4),
    })
    .map(({ atMs, tiers, writes, lists }) => ({
      objects: [
        namespaceManifest(NAMESPACE),
        ...NAMES.map((name, i) =>
          manifest("v1", "ConfigMap", NAMESPACE, name, { metadata: { labels: { tier: tiers[i] } } }),
        ),
      ],
      workload: [
        ...writes.map(([name, tier], i) =>
          kubectl.label(atMs, session(1 + (i % 3)), objectRef("configmaps", NAMESPACE, name), { tier, write: `${i}` }),
        ),
        ...lists.map(
          (drawn): ClusterOperation => ({ kind: "get", atMs, session: session(0), ...COLLECTION, ...drawn }),
        ),
      ],
    }));
}
