import { isObject } from "../../../../models/kernel/index.ts";
import { LAST_APPLIED } from "../../../../models/kubectl/index.ts";
import type { KubeObject, Pod, Service, StringMap } from "../../../../models/machinery/kinds/index.ts";
import { controllerOf, keyOf } from "../../../../models/machinery/meta.ts";
import { DEPLOYMENT_ANNOTATION_PREFIX } from "../../../../models/machinery/well-known.ts";
import { formatMicros, joinNames, quoteValue, truncate } from "../../../engine/narration/text.ts";
import { redactSecret } from "../scenario/secrets.ts";

type Plain = Readonly<Record<string, unknown>>;

/** Returns an object's kind and key, such as `Pod default/web-1` or `Node node-1`. */
export function objectLabel(object: KubeObject): string {
  return `${object.kind} ${keyOf(object)}`;
}

const MAIN_FIELDS = [
  "replicas",
  "parallelism",
  "completions",
  "nodeName",
  "unschedulable",
  "minAvailable",
  "clusterIP",
];

/** The details of a new object: its owner, and the most important fields of its spec. */
export function describeNewObject(object: KubeObject): string {
  const owner = controllerOf(object);
  const parts: string[] = owner === null ? [] : [`owned by ${owner.kind} ${owner.name}`];
  const spec = (object as unknown as { readonly spec?: Plain }).spec ?? {};
  for (const field of MAIN_FIELDS) if (spec[field] !== undefined) parts.push(`${field} ${quoteValue(spec[field])}`);
  return parts.length === 0 ? "" : `: ${parts.join(", ")}`;
}

/** Matches the fields whose changes are not narrated, because they follow from other fields or change all the time. */
const IGNORED_FIELDS =
  /^(resourceVersion|managedFields|generation|observedGeneration|observedTime|uid|hash|podHash|currentHash|collisionCount|.*Time|.*Timestamp|.*Hash|message|containerID|imageID|terminatingReplicas|fullyLabeledReplicas|hostIPs?|podIPs|started)$/;

/** Conditions that follow from other conditions. */
const DERIVED_CONDITIONS = /^(ContainersReady|PodReadyToStartContainers|Initialized)$/;

/**
 * Matches the descriptions of an object's most important field changes, such as `phase Pending → Running`. A trace line
 * lists these before the other changes.
 */
const FIRST = /^(marked|phase|node|replicas|finalizers|succeeded|failed|Ready|unschedulable|taints)/;

/** The changes of an object: `replicas 3 → 0`, `phase Pending → Running`. Empty if nothing important has changed. */
export function describeObjectChanges(before: KubeObject, after: KubeObject): readonly string[] {
  const changes: string[] = [];
  if (before.metadata.deletionTimestamp === undefined && after.metadata.deletionTimestamp !== undefined) {
    const grace = after.metadata.deletionGracePeriodSeconds ?? 0;
    changes.push(grace === 0 ? "marked for immediate deletion" : `marked for deletion in ${grace} s`);
  }
  if (before.metadata.deletionTimestamp !== undefined && after.metadata.deletionTimestamp === undefined)
    changes.push("no longer marked for deletion");
  const notes = changedNames(before.metadata.annotations, after.metadata.annotations);
  if (notes.length > 0) changes.push(`annotations ${joinNames(notes, 2)} changed`);
  const [was, is] = [before, after].map((object) => {
    const { metadata, ...rest } = (
      object.kind === "Secret" ? redactSecret(object as unknown as Plain) : object
    ) as Plain & KubeObject;
    const { labels, finalizers, ownerReferences } = metadata;
    return { ...rest, labels, finalizers, owners: ownerReferences?.map(({ kind, name }) => `${kind} ${name}`) };
  });
  compare(was, is, [], changes);
  return [...changes.filter((change) => FIRST.test(change)), ...changes.filter((change) => !FIRST.test(change))];
}

/**
 * Returns the names of the annotations that differ between two versions of an object, except those that only repeat
 * other fields.
 */
function changedNames(before: StringMap = {}, after: StringMap = {}): string[] {
  const names = [...new Set([...Object.keys(before), ...Object.keys(after)])];
  const isRelevant = (name: string) => name !== LAST_APPLIED && !name.startsWith(DEPLOYMENT_ANNOTATION_PREFIX);
  return names.filter((name) => before[name] !== after[name] && isRelevant(name));
}

/** Changes of a container's status that the phase and readiness of its pod do not show. */
function compareContainer(name: string, before: Plain | undefined, after: Plain | undefined, changes: string[]): void {
  const [was, is] = [before, after].map((status) => (status?.["state"] ?? {}) as Readonly<Record<string, Plain>>);
  const restarts = Number(after?.["restartCount"] ?? 0);
  if (restarts > Number(before?.["restartCount"] ?? 0)) changes.push(`${name} restarted (${restarts})`);
  const { terminated, waiting } = is!;
  if (terminated !== undefined && was!["terminated"] === undefined)
    changes.push(`${name} ended with exit code ${terminated["exitCode"]}`);
  const reason = waiting?.["reason"];
  if (typeof reason === "string" && reason !== was!["waiting"]?.["reason"] && !/Creating|Initializing/.test(reason))
    changes.push(`${name} waits (${reason})`);
}

/** An endpoint of a slice: its addresses, and its conditions. */
function endpointText(endpoint: unknown): string {
  if (endpoint === undefined) return "none";
  const { addresses, conditions } = endpoint as { readonly addresses?: unknown; readonly conditions?: Plain };
  const { ready, serving, terminating } = conditions ?? {};
  const state = ready !== false ? "ready" : serving === true ? "serving" : "not ready";
  return `${valueText(addresses)} ${state}${terminating === true ? " and terminating" : ""}`;
}

function compare(before: unknown, after: unknown, path: readonly string[], changes: string[]): void {
  if (before === after) return;
  if (/ontainerStatuses$/.test(path.at(-2) ?? "")) {
    compareContainer(path.at(-1)!, before as Plain | undefined, after as Plain | undefined, changes);
    return;
  }
  if (path.at(-2) === "endpoints") {
    changes.push(`endpoint ${path.at(-1)} ${endpointText(before)} → ${endpointText(after)}`);
    return;
  }
  const was = fieldsOf(before);
  const is = fieldsOf(after);
  if (was === null && is === null) {
    changes.push(`${pathText(path)} ${valueText(before)} → ${valueText(after)}`);
    return;
  }
  // A part that is added or removed as a whole is one change, except for spec and status themselves.
  const isList = Array.isArray(before ?? after) && (was ?? is) !== null;
  if (path.length > 1 && !isList && (before === undefined || after === undefined)) {
    const state = stateText(path, after);
    // A new pod is never ready.
    if (state !== "Ready False (ContainersNotReady)") changes.push(state ?? `${pathText(path)} ${partText(after)}`);
    return;
  }
  for (const name of new Set([...Object.keys(was ?? {}), ...Object.keys(is ?? {})])) {
    if (IGNORED_FIELDS.test(name) || (path.at(-1) === "conditions" && DERIVED_CONDITIONS.test(name))) continue;
    // The reason of a condition is only shown when the condition is new.
    if (name === "reason" && path.includes("conditions")) continue;
    const left = was?.[name];
    const right = is?.[name];
    if (JSON.stringify(left) !== JSON.stringify(right)) compare(left, right, [...path, name], changes);
  }
}

/**
 * Returns the fields of an object, or the elements of a list keyed by their name or type. Returns null if the value has
 * no such fields.
 */
function fieldsOf(value: unknown): Plain | null {
  if (typeof value !== "object" || value === null) return null;
  if (!Array.isArray(value)) return value as Plain;
  const names = value.map((element) => {
    const { type, name, key, targetRef } = (element ?? {}) as Plain;
    return type ?? name ?? key ?? (targetRef as Plain | undefined)?.["name"];
  });
  if (value.length === 0 || names.some((name) => typeof name !== "string")) return null;
  return Object.fromEntries(value.map((element, i) => [names[i] as string, element]));
}

/** Returns the text that describes a newly added condition of an object. */
function stateText(path: readonly string[], after: unknown): string | null {
  if (typeof after !== "object" || after === null) return null;
  const { status, reason } = after as Plain;
  if (!path.includes("conditions")) return null;
  return `${path.at(-1)} ${status}${typeof reason === "string" ? ` (${reason})` : ""}`;
}

/**
 * Returns the text with which a trace line describes an added or removed field: `removed`, `added` if the new value is
 * an object, or else the new value itself.
 */
function partText(after: unknown): string {
  if (after === undefined) return "removed";
  return isObject(after) ? "added" : valueText(after);
}

/**
 * Shortens a field path for a trace line to its last three names, after dropping common ones such as `spec` and
 * `status`.
 */
function pathText(path: readonly string[]): string {
  const names = path.filter((name) => !/^(spec|status|conditions|template|containers|containerStatuses)$/.test(name));
  // `Ready` says the same as `Ready.status`.
  if (path.includes("conditions") && names.at(-1) === "status") names.pop();
  return names.slice(-3).join(".") || (path.at(-1) ?? "");
}

function valueText(value: unknown): string {
  if (value === undefined) return "none";
  if (Array.isArray(value) && value.every((element) => typeof element === "string"))
    return value.length === 0 ? "none" : truncate(value.join(", "), 60);
  if (typeof value === "string") return value === "" ? '""' : quoteValue(value).replace(/^"([\w./:@-]+)"$/, "$1");
  return quoteValue(value, 60);
}

/**
 * Returns the names by which the explanation of a failure may mention an object: its `namespace/name` key, and its bare
 * name unless that could be an ordinary word.
 */
export function aliasesOfKey(key: string): string[] {
  const name = key.slice(key.indexOf("/") + 1);
  return name !== key && /[-\d]/.test(name) ? [key, name] : [key];
}

/**
 * Returns the names by which the explanation of a failure may mention an object or something related to it: the keys
 * and UIDs of the object and its owners, a pod's node, and a Service's cluster IP.
 */
export function relatedNames(object: KubeObject): string[] {
  const namespace = object.metadata.namespace === undefined ? "" : `${object.metadata.namespace}/`;
  const names = aliasesOfKey(keyOf(object));
  if (object.metadata.uid !== undefined) names.push(object.metadata.uid);
  for (const owner of object.metadata.ownerReferences ?? []) names.push(`${namespace}${owner.name}`, owner.uid);
  const node = object.kind === "Pod" ? (object as Partial<Pod>).spec?.nodeName : undefined;
  if (node !== undefined && node !== "") names.push(node);
  const address = object.kind === "Service" ? (object as Partial<Service>).spec?.clusterIP : undefined;
  if (address !== undefined && /\d/.test(address)) names.push(address);
  return names;
}

/** Formats a delay as a suffix such as ` (2.5 s late)`. Returns an empty string for less than one second. */
export function delayText(us: number, words: string): string {
  return us < 1e6 ? "" : ` (${formatMicros(us)} ${words})`;
}
