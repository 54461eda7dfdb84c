/**
 * Server-side apply, and the fields that each client manages (apimachinery util/managedfields, structured-merge-diff merge/update.go).
 */
import { deepEqual } from "../equality.ts";
import type { Json, KubeObject, Time } from "../kinds/index.ts";
import type { FieldType } from "../types/index.ts";
import { LAST_APPLIED_ANNOTATION as LAST_APPLIED } from "../well-known.ts";
import { type Comparison, compare, fieldsOf, withListed } from "./compare.ts";
import { capped, isSameManager, type Manager, managersOf, withManagers } from "./managers.ts";
import { merged, withoutFields } from "./merge.ts";
import { difference, type FieldSet, intersection, pathsOf, union, without } from "./sets.ts";

export { duplicateIn } from "./duplicates.ts";
export type { FieldSet } from "./sets.ts";
export { DEDUCED, structType } from "./values.ts";

/** A write to an object, as field management sees it: the manager, the API version, the subresource and the time. */
export interface Operation {
  readonly type: FieldType;
  readonly manager: string;
  readonly apiVersion: string;
  readonly subresource: string;
  readonly now: Time;
  /**
   * The fields that this kind of request cannot change, such as the status. The request never makes its manager their
   * owner.
   */
  readonly ignored: FieldSet;
  /**
   * Returns the empty object of the kind, which has only the fields that are always present. If omitted, the kind has
   * no such fields.
   */
  readonly empty?: () => Json;
}

/**
 * The fields that never appear in `managedFields`, such as `kind`, `metadata.name` and `metadata.uid`
 * (internal/stripmeta.go).
 */
const META: FieldSet = {
  "f:apiVersion": {},
  "f:kind": {},
  "f:metadata": {
    ".": {},
    "f:creationTimestamp": {},
    "f:generation": {},
    "f:managedFields": {},
    "f:name": {},
    "f:namespace": {},
    "f:resourceVersion": {},
    "f:selfLink": {},
    "f:uid": {},
  },
};

/** The empty value that stands for an object before it is created. */
const NOTHING: Json = Object.freeze({});

/**
 * Returns the object with its `managedFields` after an update. The manager that changes a field becomes its only owner.
 *
 * @param live the object before the update, or null for a create
 */
export function withUpdater(operation: Operation, live: KubeObject | null, object: KubeObject): KubeObject {
  const given = managersOf(object);
  const managers = given.length > 0 || live === null ? given : managersOf(live);
  return withManagers(object, updated(operation, live, object, managers));
}

function updated(
  operation: Operation,
  live: KubeObject | null,
  object: KubeObject,
  managers: readonly Manager[],
): readonly Manager[] {
  const { type, manager, apiVersion, subresource, now, ignored } = operation;
  const compared = compare(type, live === null ? (operation.empty?.() ?? NOTHING) : bare(live), bare(object));
  const { added, modified, removed } = filtered(compared, ignored);
  const changed = union(added, modified);
  const left = managers.map((one) => losing(one, changed, removed));
  const own: Manager = { manager, operation: "Update", apiVersion, subresource, time: now, fields: undefined };
  const fields = difference(changed, META);
  if (fields === undefined) return left.filter(isManaging);
  const before = left.find((one) => isSameManager(one, own));
  const others = left.filter((one) => one !== before && isManaging(one));
  return capped([...others, { ...own, fields: union(fields, before?.fields) }]);
}

/** Returns an object's value without `metadata.managedFields`. */
function bare({ metadata: { managedFields: _, ...metadata }, ...rest }: KubeObject): Json {
  return { ...rest, metadata } as unknown as Json;
}

function filtered({ added, modified, removed }: Comparison, ignored: FieldSet): Comparison {
  return { added: without(added, ignored), modified: without(modified, ignored), removed: without(removed, ignored) };
}

function losing(one: Manager, changed: FieldSet | undefined, removed: FieldSet | undefined): Manager {
  return { ...one, fields: difference(difference(one.fields, changed), removed) };
}

function isManaging({ fields }: Manager): boolean {
  return fields !== undefined;
}

// ---- Apply

/** A server-side apply conflict: a field that another manager owns, and that has a different value. */
export interface Conflict {
  readonly manager: Manager;
  readonly path: string;
}

export type Applied =
  | { readonly kind: "applied"; readonly object: KubeObject }
  | { readonly kind: "conflicts"; readonly conflicts: readonly Conflict[] };

/** The manager of fields that were there before anybody applied the object (internal/skipnonapplied.go). */
const BEFORE = "before-first-apply";

/**
 * Performs a server-side apply of `config`. The applying manager owns all fields in the configuration. Fields that it
 * applied before and now omits are removed, unless another manager owns them.
 *
 * @param live the current object, or null if it does not exist yet
 */
export function applied(operation: Operation, live: KubeObject | null, config: KubeObject, force: boolean): Applied {
  const { type, manager, apiVersion, subresource, ignored, now } = operation;
  const known = live === null ? [] : managersOf(live);
  const first = { ...operation, manager: BEFORE };
  const managers = known.length > 0 || live === null ? known : updated(first, null, live, []);
  const value = live === null ? NOTHING : bare(live);
  const wanted = config as unknown as Json;
  const fields = without(fieldsOf(type, wanted), ignored);
  const own: Manager = { manager, operation: "Apply", apiVersion, subresource, time: now, fields };
  const last = managers.find((one) => isSameManager(one, own));
  const others = managers.filter((one) => one !== last);
  const next = pruned(type, merged(type, value, wanted), last?.fields, [...others, own]);
  const { added, modified, removed } = filtered(compare(type, value, next), ignored);
  const changed = union(added, modified);
  const allowed = manager === KUBECTL && live !== null ? appliedByClient(type, live) : undefined;
  const conflicts = others.flatMap((one) =>
    pathsOf(difference(intersection(one.fields, changed), allowed)).map((path) => ({ manager: one, path })),
  );
  if (!force && conflicts.length > 0) return { kind: "conflicts", conflicts };
  const isSame = deepEqual(value, next);
  const time = isSame ? last?.time : now;
  const mine = { ...own, time, fields: difference(fields, META) };
  const left = others.map((one) => losing(one, changed, removed));
  const object = withManagers(next as unknown as KubeObject, [...left, mine].filter(isManaging));
  return { kind: "applied", object: manager === KUBECTL ? withLastApplied(object, config) : object };
}

// ---- The annotation with which kubectl applies without the server's help

const KUBECTL = "kubectl";

/**
 * Returns the fields that kubectl has set by client-side apply and that have not changed since. kubectl's server-side
 * apply may take them over without a conflict (internal/lastappliedmanager.go).
 */
function appliedByClient(type: FieldType, live: KubeObject): FieldSet | undefined {
  const config = parsed(live.metadata.annotations?.[LAST_APPLIED] ?? "");
  if (config === undefined || (config as unknown as KubeObject).apiVersion !== live.apiVersion) return undefined;
  const { added, modified, removed } = compare(type, config, bare(live));
  return [added, modified, removed].reduce(difference, fieldsOf(type, config));
}

function parsed(text: string): Json | undefined {
  try {
    return JSON.parse(text) as Json;
  } catch {
    return undefined;
  }
}

/**
 * Updates the last-applied-configuration annotation to `config`, if the object already has that annotation
 * (internal/lastappliedupdater.go).
 */
function withLastApplied(object: KubeObject, config: KubeObject): KubeObject {
  if (!object.metadata.annotations?.[LAST_APPLIED]) return object;
  const { [LAST_APPLIED]: _, ...annotations } = config.metadata.annotations ?? {};
  const text = `${JSON.stringify(inKeyOrder({ ...config, metadata: { ...config.metadata, annotations } }))}\n`;
  const all = { ...object.metadata.annotations, [LAST_APPLIED]: text };
  return { ...object, metadata: { ...object.metadata, annotations: all } };
}

function inKeyOrder(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(inKeyOrder);
  if (typeof value !== "object" || value === null) return value;
  const keys = Object.keys(value).toSorted();
  return Object.fromEntries(keys.map((key) => [key, inKeyOrder((value as Record<string, unknown>)[key])]));
}

/**
 * Removes from an object the fields that a manager's previous server-side apply (`last`) contained and its new one
 * omits, unless another manager owns them (merge/update.go, prune).
 */
function pruned(type: FieldType, value: Json, last: FieldSet | undefined, managers: readonly Manager[]): Json {
  if (last === undefined) return value;
  const all = withListed(type, fieldsOf(type, value));
  const fieldsLeft = (left: Json) => withListed(type, fieldsOf(type, left));
  const remove = (fields: FieldSet | undefined) =>
    fields === undefined ? value : (withoutFields(type, value, fields) ?? NOTHING);
  const listed = withListed(type, last);
  // Restore the fields that another manager owns, and those that no manager owns.
  const managed = managers.reduce<FieldSet | undefined>((sum, { fields }) => union(sum, fields), undefined);
  const owned = union(fieldsLeft(remove(listed)), withListed(type, managed));
  const kept = remove(difference(all, owned));
  return remove(intersection(difference(all, fieldsLeft(kept)), listed));
}
