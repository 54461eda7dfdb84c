import type { StoreWorldTypes } from "../../../models/client/types.ts";
import type { StoreMessage, StoreRequest, StoreResponse, StoreState } from "../../../models/store/types.ts";
import { hashText } from "../../engine/simulator/hash.ts";
import { digestRaftMessage, digestRaftState, hashPair } from "./raft-members.ts";

/** A number for each kind of message that is not Raft's, which is faster to add to a digest than its name. */
const KIND_DIGESTS = {
  forward: 0x51c9d2a3,
  leaseCall: 0x63d1e4b5,
  leaseAnswer: 0x75e3f6c7,
  call: 0x17f508d9,
  answer: 0x29071aeb,
  connectionRefused: 0x2ad1c0f7,
  connectionReset: 0x3ce3d209,
  watchCreate: 0x3b192cfd,
  watchCancel: 0x4d2b3e0f,
  watchProgress: 0x5f3d5021,
  watchAck: 0x714f6233,
  watchResponse: 0x03617445,
} as const;

const REQUEST_DIGESTS = {
  put: 0x1f83d9ab,
  range: 0x2a4f6c1d,
  deleteRange: 0x35c1b28f,
  txn: 0x40d30471,
  compact: 0x4be556e3,
  leaseGrant: 0x56f7a855,
  leaseRevoke: 0x6209fac7,
  leaseKeepAlive: 0x6d1c4d39,
  leaseTimeToLive: 0x782e9fab,
  defragment: 0x0340f11d,
  moveLeader: 0x0e53438f,
  leaseCheckpoint: 0x2477a713,
  error: 0x19659501,
} as const satisfies Record<(StoreRequest | StoreResponse)["kind"], number>;

/** A 32-bit hash of a message's content. */
export function digestMessage(message: StoreMessage): number {
  switch (message.kind) {
    // Most messages are of these two kinds, and a switch tries its cases in order.
    case "appendEntries":
    case "appendEntriesReply":
      return digestRaftMessage(message, digestStore);
    case "forward":
      return KIND_DIGESTS.forward ^ hashPair(message.term, hashText(message.id));
    case "leaseCall":
      return (
        KIND_DIGESTS.leaseCall ^ hashPair(message.term, hashText(message.id)) ^ REQUEST_DIGESTS[message.request.kind]
      );
    case "call":
      return KIND_DIGESTS.call ^ hashPair(REQUEST_DIGESTS[message.request.kind], hashText(message.id));
    case "answer":
    case "leaseAnswer":
      return KIND_DIGESTS[message.kind] ^ hashPair(digestResponse(message.response), hashText(message.id));
    case "connectionRefused":
      return KIND_DIGESTS.connectionRefused ^ hashText(message.id);
    case "connectionReset":
      return KIND_DIGESTS.connectionReset;
    case "watchCreate":
      return KIND_DIGESTS.watchCreate ^ hashPair(message.create.startRevision, hashText(message.watchId));
    case "watchCancel":
    case "watchProgress":
      return KIND_DIGESTS[message.kind] ^ hashText(message.watchId);
    case "watchAck":
      return KIND_DIGESTS.watchAck ^ hashPair(message.sequence, hashText(message.watchId));
    case "watchResponse":
      return (
        KIND_DIGESTS.watchResponse ^
        hashPair(message.sequence, hashText(message.watchId)) ^
        hashPair(message.revision, message.events.length)
      );
    default:
      return digestRaftMessage(message, digestStore);
  }
}

function digestResponse(response: StoreResponse): number {
  const head = REQUEST_DIGESTS[response.kind];
  if (response.kind === "error") return head ^ hashText(response.code);
  return head ^ hashPair(response.revision, response.kind === "range" ? response.count : 0);
}

/** A 32-bit hash of a state's content. */
export function digestState(state: StoreWorldTypes["state"]): number {
  if (state.kind === "client") return hashPair(state.ids, state.seenRevision) ^ hashPair(state.watches.length, 0);
  const { raft, server } = state;
  return (
    digestRaftState(raft, digestStore) ^
    hashPair(server.ids, server.committedIndex) ^
    hashPair(server.watchers.length, server.lessor.primaryTerm)
  );
}

function digestStore(store: StoreState): number {
  return (
    hashPair(store.revision, store.consistentIndex) ^
    hashPair(store.compactRevision, store.scrubbedRevision) ^
    hashPair(store.keys.size, store.leases.size)
  );
}
