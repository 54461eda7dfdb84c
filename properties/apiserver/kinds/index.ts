/** Computes the response that a dry run must get by the hand-written rules, and lists their example patches. */

import { RBAC_GROUP } from "../../../models/machinery/rbac.ts";
import { resourceOfKind } from "../../../models/machinery/resources.ts";
import { NATIVE_RESOURCE_DOMAIN } from "../../../models/machinery/well-known.ts";
import { same } from "../../cluster/objects.ts";
import { DAEMON_SET, DEPLOYMENT, REPLICA_SET, STATEFUL_SET } from "./apps.ts";
import { JOB } from "./batch.ts";
import { BUDGET, CLAIM, CONFIG_MAP, NODE, POD } from "./core.ts";
import { decoded, isCovered, merged, mistypedIn, shapeErrorOf } from "./evaluate.ts";
import { type KindRules, rule, type Value } from "./shape.ts";
import { onlyMetadata } from "./values.ts";

/** The kinds whose live objects generated runs patch as dry runs. */
export const KINDS: readonly KindRules[] = [
  POD,
  DEPLOYMENT,
  REPLICA_SET,
  DAEMON_SET,
  STATEFUL_SET,
  JOB,
  CLAIM,
  BUDGET,
  CONFIG_MAP,
  NODE,
  ...["Secret", "Namespace"].map((kind) => ({ apiVersion: "v1", kind, shape: onlyMetadata })),
  ...["Role", "ClusterRole", "RoleBinding"].map((kind) => ({
    apiVersion: `${RBAC_GROUP}/v1`,
    kind,
    shape: onlyMetadata,
  })),
];

export function resourceOfRules({ apiVersion, kind }: KindRules): ReturnType<typeof resourceOfKind> {
  return resourceOfKind(apiVersion, kind);
}

/** The result that the validation rules predict for a request. */
export type Verdict =
  /** The request must be refused as invalid. */
  | { readonly kind: "invalid"; readonly error: string }
  /**
   * The request violates no rule. `isCertain` says whether the rules cover all of its fields. `object` is the expected
   * result, or null if the rules do not predict it.
   */
  | { readonly kind: "valid"; readonly object: Value; readonly isCertain: boolean };

/** Returns the verdict on a new object of a kind whose shape is complete. */
export function verdictOfCreate({ shape }: KindRules, sent: Value): Verdict {
  const mistyped = mistypedIn(shape, sent);
  if (mistyped !== null) return { kind: "invalid", error: mistyped };
  const object = decoded(shape, sent);
  const error = shapeErrorOf(shape, object);
  return error === null ? { kind: "valid", object, isCertain: isCovered(shape, sent) } : { kind: "invalid", error };
}

const NO_NEW_FINALIZER = rule(
  "must not get a finalizer while it is being deleted",
  ({ metadata }, { metadata: old }) =>
    old.deletionTimestamp === undefined ||
    (metadata.finalizers ?? []).every((one: string) => old.finalizers?.includes(one)),
);

/**
 * Returns the verdict on a merge patch. Returns null if the stored object itself does not satisfy the rules, so that
 * they cannot predict the result.
 */
export function verdictOfPatch(rules: KindRules, stored: Value, patch: Value, isOfStatus: boolean): Verdict | null {
  const { shape, changes = [], statusChanges = [], isComplete = false, decidesFor = () => true } = rules;
  const { status, ...rest } = patch;
  const isExample = patchesOf(rules).some(
    (one) => same(one.patch, patch) && (one.subresource === "status") === isOfStatus,
  );
  const mistyped = isOfStatus ? null : mistypedIn(shape, rest);
  if (mistyped !== null) return { kind: "invalid", error: mistyped };
  // Another patch may remove a field that the server fills in again, and the rules know no defaults.
  const isKnown = isExample || (!isOfStatus && isCovered(shape, rest));
  const ofChange = [NO_NEW_FINALIZER, ...(isOfStatus ? statusChanges : isKnown || isComplete ? changes : [])];
  if (shapeErrorOf(shape, stored) !== null || ofChange.some(({ holds }) => !holds(stored, stored))) return null;
  const object = isOfStatus ? merged(stored, { status: status ?? {} }) : decoded(shape, merged(stored, rest));
  if (moves(stored, patch)) return { kind: "invalid", error: "an object cannot change its name or its namespace" };
  const error = shapeErrorOf(shape, object) ?? ofChange.find(({ holds }) => !holds(object, stored))?.text;
  if (error !== undefined) return { kind: "invalid", error };
  const isCertain = isExample ? isOfStatus || decidesFor(stored) : isKnown && (isComplete || !hasWellKnownKey(patch));
  return { kind: "valid", object: isCertain && !isOfStatus ? object : null, isCertain };
}

/** Whether a patch states another name or namespace than an object has (endpoints/handlers/rest.go, checkName). */
function moves({ metadata: old }: Value, { metadata }: Value): boolean {
  return ["name", "namespace"].some((field) => old?.[field] && metadata?.[field] && metadata[field] !== old[field]);
}

/** Whether a patch names a label or an annotation of Kubernetes itself. Many of those have rules of their own. */
function hasWellKnownKey({ metadata }: Value): boolean {
  return Object.keys({ ...metadata?.labels, ...metadata?.annotations }).some((key) =>
    key.includes(NATIVE_RESOURCE_DOMAIN),
  );
}

/** Returns all example updates from a kind's rules, as merge patches. */
export function patchesOf({ changes = [], statusChanges = [] }: KindRules) {
  return [
    ...changes.flatMap(({ examples }) => examples).map((patch) => ({ patch })),
    ...statusChanges.flatMap(({ examples }) => examples).map((patch) => ({ patch, subresource: "status" as const })),
  ] as readonly { readonly patch: Value; readonly subresource?: "status" }[];
}
