/** Affinity to other pods, and topology spread constraints. */
import { HOSTNAME_LABEL, POD_TEMPLATE_HASH_LABEL, ZONE_LABEL } from "../../../../../../models/machinery/well-known.ts";
import { weighted } from "../../../../../engine/generators/arbitrary.ts";
import { type Arbitrary, fc } from "../../../../../engine/harness/suite/fast-check.ts";
import type { WorkloadPatch } from "../../../../cluster/scenario/workload-plan.ts";
import { mixture, rarely, together } from "../../draws.ts";
import { equippedNodes, oneOrTwo, RACK, termWeight } from "./nodes.ts";
import { type PlacementSubject, type PlacementTable, PREFERRED, REQUIRED } from "./placement.ts";

/**
 * The name of a second namespace for testing pod affinity across namespaces. `TEAM` is the label by which affinity
 * terms select it.
 */
export const OTHER_NAMESPACE = "neighbours";
export const TEAM = "example.com/team";

/**
 * The key of a label that some generated pods have, and that their affinity terms and spread constraints may list in
 * `matchLabelKeys`.
 */
const TIER = "example.com/tier";

export type AffinityKind = "podAffinity" | "podAntiAffinity";

export function requiredPods(kind: AffinityKind, terms: readonly object[]): WorkloadPatch {
  return { pod: { affinity: { [kind]: { [REQUIRED]: terms } } } };
}

export function preferredPods(
  kind: AffinityKind,
  terms: readonly { readonly weight: number; readonly podAffinityTerm: object }[],
): WorkloadPatch {
  return { pod: { affinity: { [kind]: { [PREFERRED]: terms } } } };
}

export function spreadPods(topologySpreadConstraints: readonly object[]): WorkloadPatch {
  return { pod: { topologySpreadConstraints } };
}

export function appSelector(app: string) {
  return { matchLabels: { app } };
}

const topologyKey = weighted<string>([3, HOSTNAME_LABEL], [2, ZONE_LABEL], [1, RACK]);

function labelSelector({ app, apps }: PlacementSubject): Arbitrary<object> {
  const anyApp = fc.constantFrom(...apps);
  const expression = (operator: string, values?: readonly string[]) => ({
    matchExpressions: [{ key: "app", operator, ...(values !== undefined && { values }) }],
  });
  return mixture(
    [6, fc.constant(appSelector(app))],
    [4, anyApp.map(appSelector)],
    [2, anyApp.map((other) => expression("In", [...new Set([app, other])]))],
    [1, anyApp.map((other) => expression("NotIn", [other]))],
    [1, fc.constantFrom<object[]>(expression("Exists"), expression("DoesNotExist"), {})],
  );
}

const labelKeys = fc.constantFrom([TIER], [POD_TEMPLATE_HASH_LABEL]);

const namespaces = fc.constantFrom<object[]>(
  { namespaces: [OTHER_NAMESPACE] },
  { namespaces: ["default", OTHER_NAMESPACE] },
  { namespaceSelector: {} },
  { namespaceSelector: { matchLabels: { [TEAM]: "a" } } },
  { namespaces: ["default"], namespaceSelector: { matchLabels: { [TEAM]: "a" } } },
);

export function affinityTerm(subject: PlacementSubject): Arbitrary<object> {
  return together(
    fc.record({ topologyKey, labelSelector: labelSelector(subject) }),
    rarely(4, namespaces),
    rarely(5, fc.oneof(fc.record({ matchLabelKeys: labelKeys }), fc.record({ mismatchLabelKeys: labelKeys }))),
  );
}

/**
 * Generates topology spread constraints with this `whenUnsatisfiable`. Two constraints with the same action must have
 * different topology keys.
 */
function spreadConstraints(subject: PlacementSubject, whenUnsatisfiable: string): Arbitrary<WorkloadPatch> {
  const policy = fc.constantFrom("Honor", "Ignore");
  const constraint = (key: string) =>
    together(
      fc.constant({ topologyKey: key, whenUnsatisfiable }),
      fc.record({ maxSkew: weighted([3, 1], [1, 2]), labelSelector: labelSelector(subject) }),
      rarely(3, fc.record({ nodeAffinityPolicy: policy })),
      rarely(3, fc.record({ nodeTaintsPolicy: policy })),
      rarely(5, fc.record({ matchLabelKeys: labelKeys })),
      whenUnsatisfiable === "DoNotSchedule"
        ? rarely(4, fc.record({ minDomains: fc.integer({ min: 1, max: 4 }) }))
        : fc.constant({}),
    );
  return oneOrTwo(topologyKey)
    .chain((keys) => fc.tuple(...[...new Set(keys)].map(constraint)))
    .map(spreadPods);
}

/** Extends a patch so that the pods sometimes get the label that `matchLabelKeys` refers to. */
function withTier(patch: Arbitrary<WorkloadPatch>): Arbitrary<WorkloadPatch> {
  return fc
    .tuple(patch, fc.constantFrom(null, "x", "y"))
    .map(([drawn, tier]) => (tier === null ? drawn : { ...drawn, podMetadata: { labels: { [TIER]: tier } } }));
}

function required(kind: AffinityKind) {
  const draw = (subject: PlacementSubject) =>
    withTier(oneOrTwo(affinityTerm(subject)).map((terms) => requiredPods(kind, terms)));
  return { blocks: true, draw, needs: equippedNodes };
}

function preferred(kind: AffinityKind) {
  const draw = (subject: PlacementSubject) => {
    const term = fc.record({ weight: termWeight, podAffinityTerm: affinityTerm(subject) });
    return withTier(oneOrTwo(term).map((terms) => preferredPods(kind, terms)));
  };
  return { blocks: false, draw, needs: equippedNodes };
}

function spread(whenUnsatisfiable: "DoNotSchedule" | "ScheduleAnyway") {
  const draw = (subject: PlacementSubject) => withTier(spreadConstraints(subject, whenUnsatisfiable));
  return { blocks: whenUnsatisfiable === "DoNotSchedule", draw, needs: equippedNodes };
}

export const TOPOLOGY_PLACEMENTS: PlacementTable = {
  requiredAffinity: required("podAffinity"),
  requiredAntiAffinity: required("podAntiAffinity"),
  preferredAffinity: preferred("podAffinity"),
  preferredAntiAffinity: preferred("podAntiAffinity"),
  requiredSpread: spread("DoNotSchedule"),
  preferredSpread: spread("ScheduleAnyway"),
};
