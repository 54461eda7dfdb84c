import type { ApiServerState, CacheEvent } from "../../../models/apiserver/types.ts";
import { at } from "../../../models/kernel/index.ts";

/** The API group of the objects with which clients inject faults and control time. */
export const CONTROL_API_GROUP = "seatrial.io";

/** The resources that change constantly, or that only report other changes. */
const NOISY_RESOURCES: readonly string[] = ["leases", "events"];

/** Returns whether changes to a resource matter to clients, rather than only to the cluster's own components. */
export function isClientVisible(resource: string): boolean {
  return !NOISY_RESOURCES.includes(resource) && !resource.endsWith(`.${CONTROL_API_GROUP}`);
}

/** Returns whether a step of an API server has made a change that matters to clients. */
export function hasActivity(before: ApiServerState, after: ApiServerState): boolean {
  // A change of phase counts as activity: once the API server has its first list, it starts answering requests.
  if (before.reflector.phase !== after.reflector.phase) return true;
  for (let i = 0; i < after.caches.length; i++) {
    const cache = after.caches[i]!;
    const old = before.caches[i];
    if (cache === old || cache.objects === old?.objects || !isClientVisible(cache.resource)) continue;
    for (const event of changesAfter(before.reflector.revision, cache)) {
      if (cache.resource !== "nodes" || !isHeartbeat(event)) return true;
    }
  }
  return false;
}

/** Reads the changes in the steps of API servers. Several servers report the same change, but it is read only once. */
export class ChangeReader {
  #revision = 0;

  /** Yields the changes that a step reveals for the first time, the oldest of each resource first. */
  *read(before: ApiServerState, after: ApiServerState): Generator<readonly [resource: string, CacheEvent]> {
    const from = Math.max(this.#revision, before.reflector.revision);
    if (after.reflector.revision <= from) return;
    this.#revision = after.reflector.revision;
    for (const [i, cache] of after.caches.entries())
      if (cache !== before.caches[i])
        for (const event of [...changesAfter(from, cache)].reverse()) yield [cache.resource, event];
  }
}

/** Yields the events of a watch cache that are newer than `revision`, the newest first. */
function* changesAfter(revision: number, { ring, ringStart }: ApiServerState["caches"][number]) {
  for (let last = ring.length - 1; last >= ringStart; last--) {
    const event = at(ring, last)!;
    if (event.revision <= revision) return;
    yield event;
  }
}

/** Returns whether a change is only a node heartbeat, in which nothing but timestamps differs. */
export function isHeartbeat({ type, object, old }: CacheEvent): boolean {
  return type === "modified" && withoutTimes(object) === withoutTimes(old);
}

function withoutTimes(node: unknown): string {
  return JSON.stringify(node, (key, value) =>
    key === "lastHeartbeatTime" || key === "resourceVersion" || key === "managedFields" ? undefined : value,
  );
}
