/** Computes the response that a dry run must get, and lists the dry runs that are worth sending. */

import { resourceOfKind } from "../../../models/machinery/resources.ts";
import { same } from "../../cluster/objects.ts";
import { CONTROLLER_REVISION, DAEMON_SET, DEPLOYMENT, REPLICA_SET, STATEFUL_SET } from "./apps.ts";
import { AUTOSCALER } from "./autoscaler.ts";
import { CRON_JOB, JOB } from "./batch.ts";
import { SIGNING_REQUEST } from "./certificates.ts";
import { CONFIG_MAP, LEASE, NAMESPACE, NODE, SECRET } from "./core.ts";
import { CSI_KINDS } from "./csi.ts";
import { CUSTOM_RESOURCE } from "./custom.ts";
import { DEFINITION } from "./definitions.ts";
import { DEVICE_KINDS } from "./devices.ts";
import { completed, examplesOf, isCovered, merged, mistypedIn, type ShapeError, shapeErrorOf } from "./evaluate.ts";
import { FLOW_CONTROL_KINDS } from "./flow-control.ts";
import { ENDPOINT_SLICE, INGRESS, SERVICE } from "./network.ts";
import { NETWORK_POLICY } from "./network-policy.ts";
import { POD } from "./pods.ts";
import { BUDGET, LIMIT_RANGE, PRIORITY_CLASS, QUOTA } from "./policies.ts";
import { RBAC_KINDS } from "./rbac.ts";
import { REGISTRATION_KINDS } from "./registration.ts";
import { type KindRules, rule, type Value } from "./shape.ts";
import { SMALL_KINDS } from "./small-kinds.ts";
import { CLAIM, STORAGE_CLASS, VOLUME } from "./storage.ts";

export const KINDS: readonly KindRules[] = [
  ...[POD, DEPLOYMENT, REPLICA_SET, DAEMON_SET, STATEFUL_SET, CONTROLLER_REVISION, JOB, CRON_JOB],
  ...[SERVICE, ENDPOINT_SLICE, INGRESS, CLAIM, VOLUME, STORAGE_CLASS],
  ...[QUOTA, LIMIT_RANGE, BUDGET, PRIORITY_CLASS, AUTOSCALER],
  ...[CONFIG_MAP, SECRET, NAMESPACE, NODE, LEASE, DEFINITION, CUSTOM_RESOURCE],
  ...[...RBAC_KINDS, ...CSI_KINDS, NETWORK_POLICY],
  ...[SIGNING_REQUEST, ...SMALL_KINDS, ...FLOW_CONTROL_KINDS, ...DEVICE_KINDS, ...REGISTRATION_KINDS].map((rules) => ({
    ...rules,
    isPartial: true,
  })),
];

export function resourceOfRules({ apiVersion, kind }: KindRules): ReturnType<typeof resourceOfKind> {
  return resourceOfKind(apiVersion, kind);
}

/** The result that the validation rules predict for a request. */
export type Verdict =
  /**
   * The request must be refused as invalid. `path` is the invalid field, if a rule of the kind's shape found the error.
   */
  | { readonly kind: "invalid"; readonly error: string; readonly path?: string }
  /**
   * The request violates no rule. `isCertain` says whether the rules cover all of its fields. `object` is the expected
   * result, or null for a write of the status.
   */
  | { readonly kind: "valid"; readonly object: Value; readonly isCertain: boolean };

function invalidAt({ path, text }: ShapeError): Verdict {
  return { kind: "invalid", error: `${path || "it"} ${text}`, path };
}

export function verdictOfCreate({ shape }: KindRules, sent: Value): Verdict {
  const mistyped = mistypedIn(shape, sent);
  if (mistyped !== null) return { kind: "invalid", error: mistyped };
  const object = completed(shape, sent);
  const error = shapeErrorOf(shape, object);
  return error === null ? { kind: "valid", object, isCertain: isCovered(shape, sent) } : invalidAt(error);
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
  const { shape, changes = [], statusChanges = [], prepareUpdate } = rules;
  const old = completed(shape, stored);
  const ofChange = [NO_NEW_FINALIZER, ...(isOfStatus ? statusChanges : changes)];
  if (shapeErrorOf(shape, old) !== null || ofChange.some(({ holds }) => !holds(old, old))) return null;
  const { status, ...rest } = patch;
  const mistyped = isOfStatus ? null : mistypedIn(shape, rest);
  if (mistyped !== null) return { kind: "invalid", error: mistyped };
  const patched = isOfStatus ? merged(old, { status: status ?? {} }) : completed(shape, merged(stored, rest));
  const object = isOfStatus ? patched : (prepareUpdate?.(patched, old) ?? patched);
  const error = isOfStatus ? null : shapeErrorOf(shape, object);
  if (error !== null) return invalidAt(error);
  const broken = ofChange.find(({ holds }) => !holds(object, old));
  if (broken !== undefined) return { kind: "invalid", error: broken.text };
  // A status has no shape, so only the examples are known to be covered.
  const isCertain = isOfStatus ? patchesOf(rules).some((one) => same(one.patch, patch)) : isCovered(shape, rest);
  return { kind: "valid", object: isOfStatus ? null : object, isCertain };
}

/**
 * Returns a manifest of the kind with the given body. It is placed in `namespace`, unless the kind is cluster-scoped.
 */
function placed(rules: KindRules, namespace: string, body: Value): Value {
  const { apiVersion, kind } = rules;
  const isPlaced = resourceOfRules(rules).namespaced && kind !== DEFINITION.kind;
  return { apiVersion, kind, ...body, metadata: { ...body.metadata, ...(isPlaced && { namespace }) } };
}

/**
 * Returns the manifests of all examples of new objects of a kind. Examples without a name are skipped, because
 * scenarios require one.
 */
export function manifestsOfRules(rules: KindRules, namespace: string): readonly Value[] {
  const named = examplesOf(rules.shape).filter(({ metadata }) => metadata?.name !== undefined);
  return named.map((body) => placed(rules, namespace, body));
}

/**
 * Returns the valid object of a kind that a run creates in order to send its test patches against it, or null if the
 * kind's rules define none.
 */
export function subjectOf(rules: KindRules, namespace: string): Value | null {
  return rules.subject === undefined ? null : placed(rules, namespace, merged(rules.shape.sample, rules.subject));
}

/** Returns all example updates from a kind's rules, as merge patches. */
export function patchesOf({ changes = [], statusChanges = [] }: KindRules) {
  return [
    ...changes.flatMap(({ examples }) => examples).map((patch) => ({ patch })),
    ...statusChanges.flatMap(({ examples }) => examples).map((patch) => ({ patch, subresource: "status" as const })),
  ] as readonly { readonly patch: Value; readonly subresource?: "status" }[];
}
