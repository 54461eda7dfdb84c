import { mapEach, mapGet } from "../kernel/index.ts";
import { EMPTY_SNAPSHOT, nodesOf, type Placed, withChanges } from "./framework/snapshot.ts";
import { padded } from "./queue/places.ts";
import type { CachedSnapshot, SchedulerCache } from "./types.ts";

export const EMPTY_CACHED_SNAPSHOT: CachedSnapshot = Object.freeze({ generation: 0, nodes: EMPTY_SNAPSHOT });

/**
 * Brings a snapshot up to date with the nodes that have changed since (kubernetes pkg/scheduler/backend/cache/cache.go,
 * UpdateSnapshot).
 */
export function updatedSnapshot(snapshot: CachedSnapshot, cache: SchedulerCache): CachedSnapshot {
  if (snapshot.generation === cache.generation) return snapshot;
  const changed: Placed[] = [];
  mapEach(cache.changes, padded(snapshot.generation + 1), null, (name) => {
    const { node, pods } = mapGet(cache.nodes, name)!;
    if (node !== null) changed.push({ node, pods });
  });
  return {
    generation: cache.generation,
    nodes: withChanges(snapshot.nodes, changed, goneFrom(snapshot, cache, changed)),
  };
}

/**
 * Returns the nodes of the snapshot that have been deleted. Searches for them only if the snapshot has more nodes than
 * the cache (removeDeletedNodesFromSnapshot).
 */
function goneFrom({ nodes }: CachedSnapshot, cache: SchedulerCache, changed: readonly Placed[]): readonly string[] {
  const fresh = changed.filter(({ node }) => !Object.hasOwn(nodes.slots, node.metadata.name)).length;
  if (nodes.nodes.length + fresh === cache.present) return [];
  return nodesOf(nodes)
    .map(({ name }) => name)
    .filter((name) => (mapGet(cache.nodes, name)?.node ?? null) === null);
}
