/**
 * Decides which objects and fields of two runs are compared. Based on Sieve (OSDI 2022), whose masks are in its
 * config.json.
 */

import { PROGRAM_ANNOTATION } from "../../../../models/apiserver/admission/dynamic/services.ts";
import { isObject } from "../../../../models/kernel/index.ts";
import type { ResourceName } from "../../../../models/machinery/api.ts";
import type { KubeObject, Node } from "../../../../models/machinery/kinds/index.ts";
import { annotationOf, controllerOf, keyFor, labelOf, valueAt } from "../../../../models/machinery/meta.ts";
import { DEFINITIONS, STORED_RESOURCES } from "../../../../models/machinery/resources.ts";
import {
  BOOTSTRAPPING_LABEL,
  LEADER_ANNOTATION,
  NODE_TAINT_PREFIX,
  POD_NAME_LABEL,
  POD_TEMPLATE_HASH_LABEL,
  REGION_LABEL,
  ZONE_LABEL,
} from "../../../../models/machinery/well-known.ts";
import { hashTexts } from "../../../engine/simulator/hash.ts";

/** The annotation that seatrial adds and removes to give an object a new resource version. */
export const TOUCH_ANNOTATION = "seatrial.io/touch";

/**
 * The field of a compared status that is set if `observedGeneration` is behind. The generations themselves depend on
 * timing.
 */
export const OLD_GENERATION = "observedGenerationIsOld";

/** The field of a compared collection that has its size. Only the state of other services has such fields. */
export const SIZE = "(size)";

/** The compared fields of an object, as a tree whose leaves are JSON strings. Empty subtrees are omitted. */
export type Content = string | ReadonlyMap<string, Content>;

/** Matches the key of a list item that has no name. */
export const INDEX = /^\[\d+\]$/;

export function childOf(content: Content | undefined, key: string): Content | undefined {
  return typeof content === "object" ? content.get(key) : undefined;
}

/** The resources that the cluster maintains for its own bookkeeping. Their history depends on timing. */
const BOOKKEEPING = new Set(
  "controllerrevisions csinodes endpoints endpointslices ipaddresses leases persistentvolumes volumeattachments".split(
    " ",
  ),
);
const BUILT_IN = new Set(STORED_RESOURCES.map(({ name }) => name));

export function isEvents(resource: ResourceName): boolean {
  return resource === "events" || resource === "events.events.k8s.io";
}

export function isCustom(resource: ResourceName): boolean {
  return resource.includes(".") && !BUILT_IN.has(resource);
}

/**
 * Whether an object is bookkeeping, such as an Event or a Lease, whose changes say nothing about the progress of the
 * operator or its pods.
 */
export function isBookkeeping(resource: ResourceName, object: KubeObject): boolean {
  const name = isCustom(resource) ? "" : resource.split(".")[0]!;
  const isOwn = [LEADER_ANNOTATION, PROGRAM_ANNOTATION].some((annotation) => annotationOf(object, annotation) !== null);
  return isEvents(resource) || BOOKKEEPING.has(name) || isOwn || labelOf(object, BOOTSTRAPPING_LABEL) !== null;
}

/**
 * Whether a built-in controller creates the object from another one and may replace it at any time, such as a
 * Deployment's pod.
 */
export function isDerived(resource: ResourceName, object: KubeObject): boolean {
  if (resource === "persistentvolumeclaims") return false;
  const isPodOrSet = resource === "pods" || resource === "replicasets" || resource === "jobs";
  return (
    isPodOrSet &&
    (hasBuiltInController(object) || isOfStatefulSet(object) || labelOf(object, POD_TEMPLATE_HASH_LABEL) !== null)
  );
}

/** Whether the outcome of a run has an object. */
export function isCompared(resource: ResourceName, object: KubeObject, ignores: Ignores): boolean {
  return !isBookkeeping(resource, object) && !ignores("") && (!isDerived(resource, object) || isOfStatefulSet(object));
}

/** Whether a built-in workload resource, such as a StatefulSet, owns an object. */
export function hasBuiltInController(object: KubeObject): boolean {
  return /^(apps|batch)\//.test(controllerOf(object)?.apiVersion ?? "");
}

/** Whether a change of a workload makes its controller replace pods. */
export function startsRollout(before: KubeObject, after: KubeObject, ignores: Ignores): boolean {
  if (after.apiVersion !== "apps/v1" || after.kind === "ReplicaSet") return false;
  const hasPods = Number(valueAt(before, ".status.replicas") ?? valueAt(before, ".status.currentNumberScheduled")) > 0;
  const isHeld = valueAt(after, ".spec.updateStrategy.type") === "OnDelete" || valueAt(after, ".spec.paused") === true;
  const templateOf = (object: KubeObject) => treeOf(valueAt(object, ".spec.template"), "spec.template", ignores);
  return hasPods && !isHeld && !isSameContent(templateOf(before), templateOf(after));
}

/** Whether an object is a pod of a StatefulSet. Operators label and restart such pods themselves. */
function isOfStatefulSet(object: KubeObject): boolean {
  return labelOf(object, POD_NAME_LABEL) !== null;
}

/** The name of an object, with `*` for the part that the API server has generated. */
export function nameOf({ metadata }: KubeObject): string {
  const { name = "", generateName = "" } = metadata ?? {};
  const suffix = name.slice(Math.min(generateName.length, 58));
  return generateName !== "" && (name === "" || /^[a-z0-9]{5}$/.test(suffix)) ? `${generateName}*` : name;
}

/**
 * Returns the id that identifies an object across runs: `secrets default/a`. Objects with the same `generateName` share
 * an id.
 */
export function idOf(resource: ResourceName, object: KubeObject): string {
  return `${resource} ${keyFor(object.metadata.namespace ?? "", nameOf(object))}`;
}

export function resourceOfId(id: string): ResourceName {
  return id.slice(0, id.indexOf(" "));
}

export function keyOfId(id: string): string {
  return id.slice(id.indexOf(" ") + 1);
}

export const MASKED_TIME = "<time>";

export const TIMESTAMP = /\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(\.\d+)?(Z| ?[+-]\d\d:?\d\d( UTC)?)?( m=[+-][\d.]+)?/g;

/**
 * Matches the addresses that the simulation assigns to programs and their peers (10.93 to 10.95), to Services (10.96) and
 * to pods (10.244 to 10.247). Any other address comes from the operator or the user, and must be compared.
 */
export const SIMULATED_ADDRESS = /\b10\.(9[3-6]|24[4-7])(\.\d{1,3}){2}\b(?!\/)/g;

/**
 * Patterns and placeholders for values that may differ after a delay or a restart even with a correct operator, such as
 * times and UIDs.
 */
const VOLATILE: readonly (readonly [RegExp, string])[] = [
  [TIMESTAMP, MASKED_TIME],
  [/\b17[67]\d{7}(\d{3}){0,3}\b/g, MASKED_TIME],
  [/[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}/g, "<uid>"],
  [SIMULATED_ADDRESS, "<ip>"],
  [/(?<![\w-])(operator|node)-\d+(?!\d)/g, "<$1>"],
  [/\bkube-api-access-\w{5}/g, "kube-api-access"],
];
const VOLATILE_KEY = /^(resourceVersion|nodePort|healthCheckNodePort)$|[gG]eneration$/;
/** Matches the paths in a status that say how long something took, which includes the operator's downtime. */
const ELAPSED_TIME = /^status\.(?!conditions\.)(.*\.)?(duration|elapsed(Time)?)(Seconds|Ms)?$/;
const VOLATILE_ANNOTATION = /last-applied|^(deployment|pv|volume|volume\.beta)\.kubernetes\.io\/|^seatrial\.io\//;

/** Unsets the labels that a pod gets from its node, whose name is not compared either. */
const LABELS_OF_NODE = { [ZONE_LABEL]: undefined, [REGION_LABEL]: undefined };

/**
 * Returns whether the field at a path is excluded from comparisons. Paths have no list indexes:
 * `spec.containers.image`. The empty path means the whole object.
 */
export type Ignores = (path: string) => boolean;

export function contentOf(resource: ResourceName, object: KubeObject, ignores: Ignores = () => false): Content {
  const {
    apiVersion: _apiVersion,
    kind: _kind,
    metadata,
    status,
    ...rest
  } = object as KubeObject & { status?: unknown };
  const fields = {
    ...(resource === DEFINITIONS ? {} : rest),
    ...(resource === "nodes" && { spec: ownSpecOf(object as Node) }),
    ...(resource === "secrets" && { data: hidden(valueAt(object, ".data")) }),
    metadata: {
      labels: resource === "pods" ? { ...metadata.labels, ...LABELS_OF_NODE } : metadata.labels,
      annotations: Object.fromEntries(
        Object.entries(metadata.annotations ?? {}).filter(([name]) => !VOLATILE_ANNOTATION.test(name)),
      ),
      finalizers: metadata.finalizers,
      deletionTimestamp: metadata.deletionTimestamp,
      ownerReferences: metadata.ownerReferences?.map(({ kind, name }) => `${kind} ${name}`),
    },
    status:
      resource === "nodes" ? undefined : isObject(status) ? statusOf(resource, status, metadata.generation) : status,
  };
  return treeOf(fields, "", ignores) ?? new Map();
}

/** Returns the part of a node's spec that Kubernetes itself does not change. */
function ownSpecOf({ spec }: Node): object {
  const taints = (spec?.taints ?? []).filter(({ key }) => !key.startsWith(NODE_TAINT_PREFIX));
  return {
    unschedulable: spec?.unschedulable,
    taints: taints.map(({ key, value = "", effect }) => `${key}=${value}:${effect}`),
  };
}

/** Replaces each value of a Secret by a short hash, because reports must not show the values. */
function hidden(data: unknown): Record<string, string> {
  const entries = Object.entries(isObject(data) ? data : {});
  return Object.fromEntries(entries.map(([key, value]) => [key, `<secret ${hashTexts([String(value)]).slice(0, 6)}>`]));
}

/**
 * Reduces a status to the part that is compared. For a built-in kind, keeps only the fields that tell whether it is
 * ready. For each condition, keeps only its status.
 */
function statusOf(resource: ResourceName, status: Readonly<Record<string, unknown>>, generation?: number): object {
  const conditions = [status["conditions"] ?? []].flat().filter(isObject);
  const isTrue = (condition: (typeof conditions)[number]) => condition["status"] === "True";
  if (!isCustom(resource)) {
    const { phase, readyReplicas, succeeded } = status;
    return { phase, readyReplicas, succeeded, ready: conditions.some((one) => one["type"] === "Ready" && isTrue(one)) };
  }
  const { observedGeneration } = status;
  return {
    ...status,
    conditions: Object.fromEntries(conditions.map((condition) => [String(condition["type"]), condition["status"]])),
    [OLD_GENERATION]:
      typeof observedGeneration === "number" &&
      observedGeneration !== generation &&
      `${observedGeneration}, but the generation is ${generation}`,
  };
}

/**
 * Converts a value to the tree that is compared. Returns undefined for ignored fields, and for values that Go's
 * `omitempty` would omit.
 */
export function treeOf(value: unknown, path: string, ignores: Ignores): Content | undefined {
  if (!value || (path !== "" && ignores(path))) return undefined;
  if (typeof value !== "object" && ELAPSED_TIME.test(path)) return '"<time>"';
  if (typeof value !== "object") return masked(JSON.stringify(value));
  const tree = new Map<string, Content>();
  const add = (key: string, child: Content | undefined) => child !== undefined && tree.set(key, child);
  if (!Array.isArray(value)) {
    for (const [key, child] of Object.entries(value))
      if (!VOLATILE_KEY.test(key)) add(masked(key), treeOf(child, path === "" ? key : `${path}.${key}`, ignores));
  } else if (value.some(isObject)) {
    const names = value.map((item) => (isObject(item) && typeof item["name"] === "string" ? masked(item["name"]) : ""));
    const isNamed = !names.includes("") && new Set(names).size === names.length;
    for (const [i, item] of value.entries()) add(`[${isNamed ? names[i] : i}]`, treeOf(item, path, ignores));
  } else if (value.length > 0) {
    // Sort the items, because their order often comes from a Go map or from the order of events.
    return `[${value.map((item) => masked(JSON.stringify(item))).sort()}]`;
  }
  return tree.size === 0 ? undefined : tree;
}

/** Replaces the parts of a text that vary from run to run by placeholders. */
export function masked(text: string): string {
  return /[\d-]/.test(text) ? VOLATILE.reduce((rest, [pattern, name]) => rest.replace(pattern, name), text) : text;
}

export function isSameContent(a: Content | undefined, b: Content | undefined): boolean {
  if (typeof a !== "object" || typeof b !== "object") return a === b;
  return a.size === b.size && [...a].every(([key, child]) => isSameContent(child, b.get(key)));
}
