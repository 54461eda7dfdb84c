/** Whether a stored change of an object is what a request asks for. */
import type { ApiRequest, PatchRequest, UpdateRequest } from "../../models/machinery/api.ts";
import type { Binding, KubeObject, Pod } from "../../models/machinery/kinds/index.ts";
import { resourceNamed } from "../../models/machinery/resources.ts";
import { REGION_LABEL, ZONE_LABEL } from "../../models/machinery/well-known.ts";
import type { Revision } from "../../models/store/types.ts";
import { isDryRun, keyOfRequest } from "../cluster/calls.ts";
import type { Change } from "../cluster/ledger.ts";
import { type Fields, quantityOf, same, sameExcept } from "../cluster/objects.ts";

export interface Update {
  readonly before: KubeObject;
  readonly after: KubeObject;
  readonly beforeRevision: Revision;
}

/** The metadata fields that clients control. */
const METADATA = ["labels", "annotations", "finalizers", "ownerReferences"] as const;

/** Lists that a strategic patch merges, with their keys. Other lists that a patch names are not compared. */
const MERGE_KEYS: Readonly<Record<string, string>> = {
  ownerReferences: "uid",
  conditions: "type",
  containers: "name",
  initContainers: "name",
};

const QUANTITY = /^[\d.]+([eE][+-]?\d+|[mkMGTPE]|[KMGTPE]i)?$/;

/** Whether a request may write the object of a change. */
export function isAbout(request: ApiRequest, { resource, key }: Change): boolean {
  if (request.resource !== resource) return false;
  if (request.verb === "deletecollection") return true;
  return keyOfRequest(resourceNamed(resource).namespaced ? request : { ...request, namespace: "" }) === key;
}

/**
 * Whether a stored change is the effect of a request. JSON patches and server-side applies are assumed to explain any
 * change.
 */
export function isEffectOf(request: ApiRequest, update: Update): boolean {
  if (isDryRun(request)) return false;
  switch (request.verb) {
    case "update":
      return isNamedBy(request.object, update) && isReplaced(request, update);
    case "patch":
      if (request.type === "json" || request.type === "apply") return true;
      return isNamedBy((request.patch ?? {}) as Partial<KubeObject>, update) && isPatched(request, update);
    case "create":
      if (request.subresource === "binding") return isBound(request.object as Binding, update);
      return request.subresource === "eviction" && keeps(update, ["spec"], ["finalizers"]);
    default:
      return keeps(update, update.before.kind === "Namespace" ? ["spec"] : ["spec", "status", "data"], ["finalizers"]);
  }
}

function isNamedBy({ metadata }: Partial<KubeObject>, { before, beforeRevision }: Update): boolean {
  const version = Number(metadata?.resourceVersion ?? 0);
  return (!metadata?.uid || metadata.uid === before.metadata.uid) && (version === 0 || version === beforeRevision);
}

/**
 * Whether an update leaves the top-level fields in `parts` unchanged, and also all client-controlled metadata other
 * than the fields in `except`.
 */
function keeps({ before, after }: Update, parts: readonly string[], except: readonly string[] = []): boolean {
  return (
    parts.every((part) => same(fieldsOf(before)[part], fieldsOf(after)[part])) &&
    METADATA.every((name) => except.includes(name) || sameOrEmpty(before.metadata[name], after.metadata[name]))
  );
}

function isBound(binding: Binding, update: Update): boolean {
  const before = update.before as Pod;
  const after = update.after as Pod;
  return (
    isNamedBy(binding, update) &&
    keeps(update, [], ["annotations", "labels"]) &&
    sameOrEmpty(
      withoutTopology({ ...before.metadata.labels, ...binding.metadata.labels }),
      withoutTopology(after.metadata.labels),
    ) &&
    sameOrEmpty({ ...before.metadata.annotations, ...binding.metadata.annotations }, after.metadata.annotations) &&
    after.spec.nodeName === binding.target.name &&
    sameExcept(fieldsOf(before.spec), fieldsOf(after.spec), "nodeName")
  );
}

/** Removes the zone and region labels, which the admission plugin PodTopologyLabels adds to a binding. */
function withoutTopology({ [ZONE_LABEL]: _zone, [REGION_LABEL]: _region, ...others }: Fields = {}): Fields {
  return others;
}

function isReplaced({ resource, subresource, object }: UpdateRequest, update: Update): boolean {
  const asked = statedIn(object, subresource);
  const after = fieldsOf(update.after);
  // The subresource `finalize` keeps only the status, and replaces the metadata (namespaceFinalizeStrategy).
  const isFinalize = subresource === "finalize";
  if (isFinalize && !keeps(update, ["status"], METADATA)) return false;
  if (subresource === "scale") return isScaled(asked, update);
  if (!partsOf(resource, subresource).every((part) => fits(after[part], asked[part], after[part], "replace")))
    return false;
  // A Job without labels gets those of its pods, and a namespace has its name as a label.
  const names = METADATA.filter((name) => name !== "labels" || (resource !== "jobs" && resource !== "namespaces"));
  if (subresource !== "" && !isFinalize) return true;
  return names.every((name) => sameOrEmpty(object.metadata[name], update.after.metadata[name]));
}

/** Returns the fields of a request's body. A resize states only the resources in its spec (dropNonResizeUpdates). */
function statedIn(body: unknown, subresource: string): Fields {
  if (subresource !== "resize") return fieldsOf(body);
  const { containers, initContainers, resources } = fieldsOf(fieldsOf(body)["spec"]);
  const resized = (list: unknown) =>
    Array.isArray(list)
      ? list.map(fieldsOf).map(({ name, resources, resizePolicy }) => ({ name, resources, resizePolicy }))
      : list;
  return {
    ...fieldsOf(body),
    spec: { containers: resized(containers), initContainers: resized(initContainers), resources },
  };
}

function isScaled(scale: Fields, update: Update): boolean {
  const [before, after] = [update.before, update.after].map((one) => fieldsOf(fieldsOf(one)["spec"])) as [
    Fields,
    Fields,
  ];
  const { replicas = after["replicas"] } = fieldsOf(scale["spec"]);
  return keeps(update, ["status"]) && (replicas ?? 0) === after["replicas"] && sameExcept(before, after, "replicas");
}

function isPatched({ resource, subresource, type, patch }: PatchRequest, update: Update): boolean {
  const before = fieldsOf(update.before);
  const asked = statedIn(patch, subresource);
  const after = fieldsOf(update.after);
  if (subresource === "scale") return isScaled(asked, update);
  const mode = type === "merge" ? "merge" : "strategic";
  const changed = partsOf(resource, subresource);
  if (!changed.every((part) => fits(before[part], asked[part], after[part], mode))) return false;
  if (subresource === "status")
    return keeps(update, ["spec"], Object.keys(fieldsOf(asked["metadata"])).map(withoutDirective));
  const isRefilled = resource === "jobs" || resource === "namespaces";
  return METADATA.every(
    (name) => (isRefilled && name === "labels") || isMetadataPatched(name, fieldsOf(asked["metadata"]), mode, update),
  );
}

function withoutDirective(name: string): string {
  return name.slice(name.indexOf("/") + 1);
}

/**
 * Returns the top-level fields that must be stored as a request states them. Services have none, because the server
 * adds and removes fields, and neither do namespaces, because the server keeps their spec.
 */
function partsOf(resource: string, subresource: string): readonly string[] {
  if (subresource === "status") return ["status"];
  if (resource === "services" || resource === "namespaces" || resource === "secrets") return [];
  return resourceNamed(resource).hasStatus ? ["spec"] : ["spec", "data"];
}

type Mode = "replace" | "merge" | "strategic";

function isMetadataPatched(name: (typeof METADATA)[number], patch: Fields, mode: Mode, { before, after }: Update) {
  const old = before.metadata[name];
  const asked = patch[name];
  const now = after.metadata[name];
  if (asked === null) return sameOrEmpty(undefined, now);
  if (name === "labels" || name === "annotations") {
    const due = Object.entries({ ...old, ...fieldsOf(asked) }).filter(([, value]) => value !== null);
    return fieldsOf(asked)["$patch"] !== undefined || sameOrEmpty(Object.fromEntries(due), now);
  }
  if (mode === "merge") return sameOrEmpty(asked ?? old, now);
  if (name === "ownerReferences") {
    const mayReorder = asked !== undefined || patch["$setElementOrder/ownerReferences"] !== undefined;
    return mayReorder ? fitsByKey(old, asked, now, "uid") : sameOrEmpty(old, now);
  }
  const removed = listOf(patch["$deleteFromPrimitiveList/finalizers"]);
  const due = new Set([...listOf(old), ...listOf(asked)].filter((one) => !removed.includes(one)));
  return same([...due].sort(), [...new Set(listOf(now))].sort());
}

/**
 * Whether `after` contains the values that the patch sets, and otherwise equals `before`. The server may add defaults,
 * and omits zero values and the fields of disabled features.
 */
function fits(before: unknown, patch: unknown, after: unknown, mode: Mode, name = ""): boolean {
  if (patch === undefined) return before === undefined || name === "tolerations" || same(before, after);
  // A field that is removed may get its default again.
  if (patch === null || after === undefined) return true;
  if (mode === "replace" && patch === after) return true;
  if (typeof patch !== "object") return patch === after || isRewritten(patch, after, name);
  if (Array.isArray(patch)) {
    const key = MERGE_KEYS[name];
    if (key === undefined) return true;
    if (mode === "strategic") return fitsByKey(before, patch, after, key);
    const now = listOf(after);
    return patch.length === now.length && patch.every((one, i) => fits(now[i], one, now[i], "replace"));
  }
  const old = fieldsOf(before);
  const asked = fieldsOf(patch);
  const now = fieldsOf(after);
  const names = Object.keys(asked);
  if (names.includes("$patch") || names.includes("$retainKeys")) return true;
  for (const field of names)
    if (!field.startsWith("$") && !fits(old[field], asked[field], now[field], mode, field)) return false;
  if (mode === "replace") return true;
  const named = names.map(withoutDirective);
  return Object.keys(old).every(
    (field) => field in asked || named.includes(field) || fits(old[field], undefined, now[field], mode, field),
  );
}

/**
 * Whether the server may have rewritten the stated value to the stored one: a zero value may be replaced by a default,
 * and a quantity may change its notation.
 */
function isRewritten(stated: unknown, stored: unknown, name: string): boolean {
  if (stated === "" || (stated === 0 && name !== "replicas")) return true;
  const one = String(stated);
  const two = String(stored);
  return QUANTITY.test(one) && QUANTITY.test(two) && quantityOf(one) === quantityOf(two);
}

function fitsByKey(before: unknown, patch: unknown, after: unknown, key: string): boolean {
  const [old, asked, now] = [before, patch, after].map(
    (list) => new Map(listOf(list).map((one) => [fieldsOf(one)[key], fieldsOf(one)])),
  ) as [Map<unknown, Fields>, Map<unknown, Fields>, Map<unknown, Fields>];
  if (asked.has(undefined)) return true;
  return [...old.keys(), ...asked.keys(), ...now.keys()].every((id) => {
    const element = asked.get(id);
    if (element === undefined) return same(old.get(id), now.get(id));
    if (element["$patch"] === "delete") return !now.has(id);
    const isRepeated = (list: unknown) => listOf(list).filter((one) => fieldsOf(one)[key] === id).length > 1;
    if (isRepeated(before) || isRepeated(patch)) return now.has(id);
    return now.has(id) && fits(old.get(id), element, now.get(id), "strategic");
  });
}

export function sameOrEmpty(one: unknown, two: unknown): boolean {
  return same(one, two) || Object.keys(one ?? {}).length + Object.keys(two ?? {}).length === 0;
}

function fieldsOf(value: unknown): Fields {
  return (typeof value === "object" && value !== null ? value : {}) as Fields;
}

function listOf(value: unknown): readonly unknown[] {
  return Array.isArray(value) ? value : [];
}
