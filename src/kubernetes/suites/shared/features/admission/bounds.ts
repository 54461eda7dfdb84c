/**
 * Generates boundary values for LimitRanges. The namespace has no other policy, because a rejection by another policy
 * would hide a missing rejection by the LimitRange.
 */

import { weighted } from "../../../../../engine/generators/arbitrary.ts";
import { type Arbitrary, fc } from "../../../../../engine/harness/suite/fast-check.ts";
import { listOf } from "../../draws.ts";
import { type ClusterEpisodeContext, episodeStart, kubectl, session } from "../../episode.ts";
import { IMAGES, manifest, namespaceManifest } from "../../workloads.ts";
import type { ClusterPart } from "../feature.ts";

const NAMESPACE = "bounded";
const MIN = 20;
const MAX = 60;
const RATIO = 2;

/**
 * Generates an amount exactly at or just beyond the minimum or the maximum. The two middle values do the same for the
 * maximum ratio, relative to the minimum.
 */
const amount = fc.constantFrom(MIN - 1, MIN, RATIO * MIN, RATIO * MIN + 1, MAX, MAX + 1);

/** Generates a resource, and the type of object for which a LimitRange limits it. */
const subject = weighted(
  [3, { type: "Container", resource: "cpu", unit: "m" }],
  [2, { type: "Container", resource: "memory", unit: "Mi" }],
  [2, { type: "Pod", resource: "cpu", unit: "m" }],
  [1, { type: "PersistentVolumeClaim", resource: "storage", unit: "Mi" }],
);

type Quantities = (amount: number) => Readonly<Record<string, string>>;

/** Generates the spec of a pod with boundary requests and limits. The pod has a scheduling gate, so it never runs. */
function podBody(of: Quantities): Arbitrary<object> {
  const resources = fc.tuple(amount, amount, weighted([6, "both"], [1, "requests"], [1, "limits"]));
  return resources.map(([one, two, given]) => {
    const requests = given === "limits" ? {} : of(Math.min(one, two));
    const limits = given === "requests" ? {} : of(Math.max(one, two));
    const containers = [{ name: "main", image: IMAGES.v1, resources: { requests, limits } }];
    return { spec: { containers, schedulingGates: [{ name: "example.com/hold" }] } };
  });
}

function claimBody(of: Quantities): Arbitrary<object> {
  return amount.map((size) => ({
    spec: { accessModes: ["ReadWriteOnce"], storageClassName: "", resources: { requests: of(size) } },
  }));
}

export function boundaryValues(context: ClusterEpisodeContext): Arbitrary<ClusterPart> {
  return subject.chain(({ type, resource, unit }) => {
    const of: Quantities = (amount) => ({ [resource]: `${amount}${unit}` });
    const isClaim = type === "PersistentVolumeClaim";
    const ratio = isClaim ? [] : [{ maxLimitRequestRatio: { [resource]: String(RATIO) } }];
    return fc
      .record({
        bounds: fc.subarray<object>([{ min: of(MIN) }, { max: of(MAX) }, ...ratio], { minLength: 1 }),
        bodies: listOf(isClaim ? claimBody(of) : podBody(of), 8),
        atMs: episodeStart(context, 0),
        by: session,
      })
      .map(({ bounds, bodies, atMs, by }) => ({
        objects: [
          namespaceManifest(NAMESPACE),
          manifest("v1", "LimitRange", NAMESPACE, "bounds", { spec: { limits: [Object.assign({ type }, ...bounds)] } }),
        ],
        workload: bodies.map((body, i) =>
          kubectl.create(atMs, by, [manifest("v1", isClaim ? type : "Pod", NAMESPACE, `edge-${i}`, body)]),
        ),
      }));
  });
}
