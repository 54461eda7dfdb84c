/** The inputs that the five workload controllers share: optional fields that they must keep, and changes of ownership. */
import { isDeleting } from "../../../../models/machinery/meta.ts";
import { merged } from "../../../engine/generators/arbitrary.ts";
import { type Arbitrary, fc } from "../../../engine/harness/suite/fast-check.ts";
import { asKubeObject } from "../../cluster/system/requests.ts";
import { objectRef } from "../shared/episode.ts";
import { HOLD, patching } from "../shared/features/lifecycle/actions.ts";
import { overlay } from "../shared/overlay.ts";
import { changeTime } from "./changes.ts";
import { ago, controlledBy, type Inputs, oneOf, withProbability } from "./component.ts";
import { LABELS } from "./pods.ts";

const AFFINITY = {
  nodeAffinity: {
    preferredDuringSchedulingIgnoredDuringExecution: [
      { weight: 1, preference: { matchExpressions: [{ key: "role", operator: "Exists" }] } },
    ],
  },
  podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey: "zone" }] },
};

/** Generates optional fields of a workload's template and selector. Controllers add their own values to each of them. */
export const optionalFields = merged(
  withProbability(
    0.2,
    oneOf(
      { template: { metadata: { labels: { team: "a" }, annotations: { note: "b" }, finalizers: [HOLD] } } },
      { template: { spec: { hostname: "host", subdomain: "domain", affinity: AFFINITY } } },
    ),
  ),
  withProbability(
    0.15,
    oneOf(
      { selector: { matchExpressions: [{ key: "retired", operator: "DoesNotExist" }] } },
      { selector: { matchLabels: null, matchExpressions: [{ key: "app", operator: "In", values: [LABELS.app] }] } },
    ),
  ),
).map((spec: { readonly template?: object }) => ({ spec }));

/** Generates a workload's status with a condition that another controller has written. */
export const foreignCondition = withProbability(
  0.1,
  oneOf({ status: { conditions: [{ type: "Audited", status: "True", lastTransitionTime: ago(50) }] } }),
);

const OWNER_CHANGES = [
  ["own", "orphan"],
  ["own", "foreign"],
  ["own", "unrelated"],
  ["foreign", "own"],
  ["foreign", "orphan"],
  ["unrelated", "orphan"],
] as const;

/**
 * In a third of the inputs without operations, changes whether an object belongs to the workload, which is the first
 * object. No other event follows, so the controller's handler of this one must cause the sync.
 */
export function withOwnerChange(inputs: Arbitrary<Inputs>, kind: string, resource: string): Arbitrary<Inputs> {
  const change = fc.tuple(fc.nat(6), changeTime, fc.constantFrom(...OWNER_CHANGES));
  return fc.tuple(inputs, fc.nat(2), change).map(([own, lot, [at, atMs, [from, to]]]) => {
    const objects = own.objects.map(asKubeObject);
    // No controller notices that a terminating pod changes its owner (terminating-pod-loses-its-owner).
    const dependents = objects.filter(
      (one) => one.kind === kind && !isDeleting(one) && one.metadata.ownerReferences?.[0]?.name === "web",
    );
    const object = dependents[at % dependents.length];
    if (lot > 0 || object === undefined || own.workload?.length) return own;
    const ownedBy = (name: string) => controlledBy(objects[0]!.kind, name, objects[0]!.apiVersion);
    const metadata = {
      own: { ...ownedBy("web"), labels: LABELS },
      foreign: { ...ownedBy("other"), labels: LABELS },
      orphan: { ownerReferences: null, labels: LABELS },
      unrelated: { ownerReferences: null, labels: { app: "other" } },
    };
    const i = objects.indexOf(object);
    const orphan = overlay(own.objects[i]!, { metadata: metadata.orphan });
    return {
      ...own,
      objects: own.objects.with(i, overlay(orphan, { metadata: metadata[from] })),
      workload: patching(objectRef(resource, "default", object.metadata.name), { metadata: metadata[to] })(atMs),
    };
  });
}
