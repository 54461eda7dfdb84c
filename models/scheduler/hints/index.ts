/**
 * Decides which cluster changes may help a pod that a plugin has rejected (EventsToRegister and queueing hints of
 * plugins).
 */
import type { KubeObject, Pod } from "../../machinery/kinds/index.ts";
import type { Listers } from "../framework/listers.ts";
import type { ClusterEvent, EventAction, EventResource } from "../types.ts";
import { NODE_HINTS } from "./nodes.ts";
import { POD_HINTS } from "./pods.ts";
import { STORAGE_HINTS } from "./storage.ts";

/**
 * Whether a change from `old` to `object` may make `pod` fit. `old` is null for a new object, `object` is null for a
 * deleted one.
 */
export type Hint = (pod: Pod, old: KubeObject | null, object: KubeObject | null, listers: Listers) => boolean;

/**
 * A scheduler plugin's registration for the cluster events that may make a pod schedulable after the plugin has
 * rejected it.
 */
export interface Interest {
  readonly plugin: string;
  readonly resource: EventResource;
  readonly actions: readonly EventAction[];
  /** The queueing hint that filters these events, or null if every such event may help. */
  readonly hint: Hint | null;
}

/** The plugins' event registrations, by `resource/action`. */
const BY_EVENT = byEvent(withTaintUpdates([...NODE_HINTS, ...POD_HINTS, ...STORAGE_HINTS]));

const NONE: readonly Interest[] = Object.freeze([]);

/**
 * Adds a registration for taint changes, without a hint, for each plugin that registers for new nodes but not for taint
 * changes (scheduler.go, buildQueueingHintMap; kubernetes#109437).
 */
function withTaintUpdates(interests: readonly Interest[]): readonly Interest[] {
  const pluginsFor = (action: EventAction) =>
    interests.filter((one) => one.resource === "node" && one.actions.includes(action)).map(({ plugin }) => plugin);
  const registered = pluginsFor("updateTaint");
  const added = pluginsFor("add")
    .filter((plugin) => !registered.includes(plugin))
    .map((plugin): Interest => ({ plugin, resource: "node", actions: ["updateTaint"], hint: null }));
  return [...interests, ...added];
}

function byEvent(interests: readonly Interest[]): ReadonlyMap<string, readonly Interest[]> {
  const index = new Map<string, readonly Interest[]>();
  for (const interest of interests)
    for (const action of interest.actions) {
      const key = `${interest.resource}/${action}`;
      index.set(key, [...(index.get(key) ?? []), interest]);
    }
  return index;
}

/** Whether any plugin has registered for the event (scheduling_queue.go, isEventOfInterest). */
export function isOfInterest({ resource, action }: ClusterEvent): boolean {
  return resource === "wildcard" || BY_EVENT.has(`${resource}/${action}`);
}

export function interestsIn({ resource, action }: ClusterEvent): readonly Interest[] {
  return BY_EVENT.get(`${resource}/${action}`) ?? NONE;
}
