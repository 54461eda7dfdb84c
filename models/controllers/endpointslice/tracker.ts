/**
 * Remembers the writes of the controller, so that it notices a cache that does not show them yet
 * (staging/src/k8s.io/endpointslice/util/endpointslice_tracker.go).
 */
import { mapDelete, mapGet, mapSet, type OrderedMap } from "../../kernel/index.ts";
import type { EndpointSlice, Uid } from "../../machinery/kinds/index.ts";

/**
 * The record of the controller's last write to an EndpointSlice: the slice's UID, and its generation after the write,
 * or -1 if the controller deleted it.
 */
interface Written {
  readonly uid: Uid;
  readonly generation: number;
}

const DELETED = -1;

/** The controller's last writes to the EndpointSlices of each Service, keyed by Service. */
export type Tracker = OrderedMap<readonly Written[]>;

function uidOf(slice: EndpointSlice): Uid {
  return slice.metadata.uid ?? "";
}

function generationOf(slice: EndpointSlice): number {
  return slice.metadata.generation ?? 1;
}

function withWritten(tracker: Tracker, service: string, uid: Uid, generation: number): Tracker {
  const others = (mapGet(tracker, service) ?? []).filter((one) => one.uid !== uid);
  return mapSet(tracker, service, [...others, { uid, generation }]);
}

export function sliceWritten(tracker: Tracker, service: string, slice: EndpointSlice): Tracker {
  return withWritten(tracker, service, uidOf(slice), generationOf(slice));
}

export function sliceDeleted(tracker: Tracker, service: string, slice: EndpointSlice): Tracker {
  return withWritten(tracker, service, uidOf(slice), DELETED);
}

/**
 * Handles the deletion event of a slice. Returns the tracker without that slice, and whether the deletion was expected:
 * this controller deleted the slice, or was not tracking it (HandleDeletion).
 */
export function deletionSeen(tracker: Tracker, service: string, slice: EndpointSlice): readonly [Tracker, boolean] {
  const written = mapGet(tracker, service);
  const found = written?.find(({ uid }) => uid === uidOf(slice));
  if (written === undefined || found === undefined) return [tracker, true];
  const left = written.filter((one) => one !== found);
  return [
    left.length === 0 ? mapDelete(tracker, service) : mapSet(tracker, service, left),
    found.generation === DELETED,
  ];
}

/**
 * Whether another client has written the slice since this controller last did, or the controller has never written it
 * (ShouldSync).
 */
export function isForeign(tracker: Tracker, service: string, slice: EndpointSlice): boolean {
  const found = mapGet(tracker, service)?.find(({ uid }) => uid === uidOf(slice));
  return found === undefined || generationOf(slice) > found.generation;
}

/** Whether the cache shows an old version of a slice, lacks one, or still has a deleted one (StaleSlices). */
export function isStale(tracker: Tracker, service: string, slices: readonly EndpointSlice[]): boolean {
  const written = mapGet(tracker, service);
  if (written === undefined) return false;
  const generations = new Map(slices.map((slice) => [uidOf(slice), generationOf(slice)]));
  return written.some(({ uid, generation }) => {
    const seen = generations.get(uid);
    return generation === DELETED ? seen !== undefined : seen === undefined || seen < generation;
  });
}
