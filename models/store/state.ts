import { type Draft, emptyOrderedMap, emptyVector } from "../kernel/index.ts";
import type { ErrorCode, ErrorResponse, KeyValue, Lease, StoreState } from "./types.ts";

/** The content before the first command. etcd's first revision is 1, so the first write makes revision 2. */
export const INITIAL_STORE: StoreState = Object.freeze({
  consistentIndex: 0,
  revision: 1,
  compactRevision: 0,
  scrubbedRevision: 0,
  keys: emptyOrderedMap<readonly KeyValue[]>(),
  events: emptyVector<readonly KeyValue[]>(),
  eventsFrom: 2,
  leases: emptyOrderedMap<Lease>(),
});

/** A mutable copy of the store's state, used while a command is applied. */
export type StoreDraft = Draft<StoreState>;

export function copyOfStore(state: StoreState): StoreDraft {
  return {
    consistentIndex: state.consistentIndex,
    revision: state.revision,
    compactRevision: state.compactRevision,
    scrubbedRevision: state.scrubbedRevision,
    keys: state.keys,
    events: state.events,
    eventsFrom: state.eventsFrom,
    leases: state.leases,
  };
}

/** Creates an error response without a leader hint. The member adds the hint later. */
export function errorResponse(code: ErrorCode): ErrorResponse {
  return { kind: "error", code, leaderHint: null };
}
