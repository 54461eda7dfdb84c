import type { NamespaceName, Selection, WatchEvent } from "../../machinery/api.ts";
import type { KubeObject, Pod } from "../../machinery/kinds/index.ts";
import type { ResourceInfo } from "../../machinery/resources.ts";
import {
  type FieldSelector,
  matchesFields,
  matchesLabels,
  parseFieldSelector,
  parseLabelSelector,
  type Selector,
} from "../../machinery/selectors.ts";
import { atRevision } from "../storage/codec.ts";
import type { ServerTurn } from "../turn.ts";
import type { CacheEvent } from "../types.ts";
import { maySelect } from "./selection.ts";

/** Which objects of a resource a request selects. */
export interface Filter {
  /** The namespace to select from, or "" for all namespaces. */
  readonly namespace: NamespaceName;
  readonly labels: Selector;
  readonly fields: FieldSelector;
  /** The request, whose API version determines which fields of a custom resource the field selector sees. */
  readonly request?: { readonly apiVersion?: string };
}

/** Returns the filter for a request. The caller must already have validated the request's label and field selectors. */
export function filterOf(
  request: Selection & { readonly namespace: NamespaceName; readonly apiVersion?: string },
): Filter {
  const { namespace, labelSelector, fieldSelector } = request;
  return { namespace, labels: parseLabelSelector(labelSelector)!, fields: parseFieldSelector(fieldSelector)!, request };
}

/** Whether an object is in the namespace and passes both selectors (apiserver storage/selection_predicate.go). */
export function passes(turn: ServerTurn, resource: ResourceInfo, filter: Filter, object: KubeObject): boolean {
  const { namespace, labels, fields } = filter;
  if (namespace !== "" && resource.namespaced && object.metadata.namespace !== namespace) return false;
  if (!matchesLabels(labels, object.metadata.labels)) return false;
  if (fields.length === 0) return true;
  const definition = turn.definitionOf(resource.name);
  const apiVersion = filter.request?.apiVersion;
  if (definition !== undefined && apiVersion !== undefined) return maySelect(definition, apiVersion, fields, object);
  return matchesFields(fields, turn.rules.strategyFor(resource, object, definition).fields(object));
}

/** Whether both selectors are empty. */
export function isEverything({ labelSelector, fieldSelector }: Selection): boolean {
  return labelSelector === "" && fieldSelector === "";
}

/**
 * The type that an event of the cache has for a watch, or null if the watch does not get it (cache_watcher.go,
 * convertToWatchEvent). An object that begins to pass the selectors counts as added, one that stops passing as deleted.
 */
export function eventFor(passed: boolean, passesNow: boolean, event: CacheEvent): WatchEvent["type"] | null {
  if (event.type === "deleted") return passed ? "DELETED" : null;
  if (passesNow) return passed ? "MODIFIED" : "ADDED";
  return passed ? "DELETED" : null;
}

/**
 * Converts a cache event to the event that a watch receives. A DELETED event carries the last state of the object that
 * matched the selectors, with the resource version of the event.
 */
export function watchEvent(type: WatchEvent["type"], event: CacheEvent): WatchEvent {
  if (type !== "DELETED") return { type, object: event.object };
  return { type, object: event.type === "deleted" ? event.object : atRevision(event.old!, event.revision) };
}

const NAME = "metadata.name";
const NODE = "spec.nodeName";

/**
 * Returns the trigger under which a watch is indexed: the object name or, for pods, the node name that its field
 * selector requires. Returns "" if it requires neither. Only events with the same trigger are compared with the watch's
 * selectors (cacher.go, IndexedTriggerFuncs).
 */
export function triggerOf(resource: ResourceInfo, fields: FieldSelector): string {
  for (const { field, equal, value } of fields) {
    if (!equal) continue;
    if (field === NAME || (field === NODE && resource.name === "pods")) return `${field}=${value}`;
  }
  return "";
}

/**
 * Whether an object matches a watch's trigger, which is a required object name or node name. Every object matches the
 * empty trigger.
 */
export function hasTrigger(trigger: string, object: KubeObject): boolean {
  if (trigger === "") return true;
  if (trigger.startsWith(NAME)) return trigger === `${NAME}=${object.metadata.name}`;
  return trigger === `${NODE}=${(object as Pod).spec.nodeName ?? ""}`;
}

/**
 * Returns the requirements of a field selector other than the watch's trigger, which is the object name or node name by
 * which the watch is indexed.
 */
export function beyondTrigger(fields: FieldSelector, trigger: string): FieldSelector {
  return trigger === ""
    ? fields
    : fields.filter(({ field, equal, value }) => !equal || `${field}=${value}` !== trigger);
}

/**
 * Returns the triggers (index keys) of the watches that may select an event, based on the object before and after the
 * event.
 */
export function triggersOf(resource: ResourceInfo, { object, old }: CacheEvent): readonly string[] {
  const triggers = ["", `${NAME}=${object.metadata.name}`];
  if (resource.name === "pods") {
    const node = (object as Pod).spec.nodeName ?? "";
    triggers.push(`${NODE}=${node}`);
    const before = old === null ? node : ((old as Pod).spec.nodeName ?? "");
    if (before !== node) triggers.push(`${NODE}=${before}`);
  }
  return triggers;
}
