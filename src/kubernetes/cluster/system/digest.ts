import type { ClusterTypes } from "../../../../models/cluster/types.ts";
import { type ConnectionMessage, interned, unreachable } from "../../../../models/kernel/index.ts";
import type { ApiMessage, ApiResponse } from "../../../../models/machinery/api.ts";
import { revisionOf } from "../../../../models/machinery/meta.ts";
import { resourceOfKind } from "../../../../models/machinery/resources.ts";
import type { DnsMessage, NetworkMessage } from "../../../../models/network/types.ts";
import type { CriMessage } from "../../../../models/runtime/types.ts";
import type { StoreMessage } from "../../../../models/store/types.ts";
import { hashText } from "../../../engine/simulator/hash.ts";
import { NameTable } from "../../../engine/simulator/name-table.ts";
import { hashPair } from "../../../raft-suites/members/raft-members.ts";
import {
  digestMessage as digestStoreMessage,
  digestState as digestStoreState,
} from "../../../raft-suites/members/store-digest.ts";

type Message = ClusterTypes["message"];
type State = ClusterTypes["state"];

/** A number for each kind of message that is not the store's, which is faster to add to a digest than its name. */
const KINDS = {
  apiCall: 0x1f3a5c79,
  apiWatch: 0x2b4d6f81,
  apiWatchStop: 0x375f7193,
  apiPing: 0x437183a5,
  apiAnswer: 0x4f8395b7,
  apiWatchEvents: 0x5b95a7c9,
  apiWatchEnd: 0x67a7b9db,
  apiPong: 0x73b9cbed,
  criCall: 0x0fcbddff,
  criCancel: 0x1bddef11,
  criConnect: 0x7b6d7fa1,
  criHello: 0x27ef0123,
  criAnswer: 0x33011335,
  criEvent: 0x3f132547,
  netPacket: 0x4b253759,
  netDeliver: 0x5737496b,
  netDelivered: 0x63495b7d,
  netReply: 0x6f5b6d8f,
  dnsQuery: 0x7b6d7fa3,
  dnsAnswer: 0x077f91b5,
  apiReview: 0x138ba3c7,
  apiReviewed: 0x1f97b5d9,
} as const satisfies Record<
  Exclude<(ApiMessage | CriMessage | NetworkMessage | DnsMessage)["kind"], ConnectionMessage["kind"]>,
  number
>;

/** A 32-bit hash of the parts that distinguish a message from others on its link, such as ids and versions. */
export function digestMessage(message: Message): number {
  switch (message.kind) {
    // Most messages are of these two kinds, and a switch tries its cases in order.
    case "appendEntries":
    case "appendEntriesReply":
      return digestStoreMessage(message);
    case "apiCall": {
      const { verb, resource } = message.request;
      return KINDS.apiCall ^ hashPair(hashText(message.id), verb.length * 31 + resource.length);
    }
    case "apiWatch":
      return KINDS.apiWatch ^ hashPair(hashText(message.watchId), Number(message.request.resourceVersion));
    case "apiWatchStop":
    case "apiPing":
      return KINDS[message.kind] ^ hashText(message.watchId);
    case "apiAnswer":
      return KINDS.apiAnswer ^ hashPair(hashText(message.id), digestResponse(message.response));
    case "apiWatchEvents": {
      const { watchId, sequence, events } = message;
      const last = events.at(-1);
      return (
        KINDS.apiWatchEvents ^
        hashPair(hashText(watchId), sequence) ^
        (last === undefined ? 0 : revisionOf(last.object))
      );
    }
    case "apiWatchEnd":
      return KINDS.apiWatchEnd ^ hashPair(hashText(message.watchId), message.status?.code ?? 0);
    case "apiReview":
    case "apiReviewed":
      return KINDS[message.kind] ^ hashText(message.id);
    case "apiPong":
      return KINDS.apiPong ^ hashPair(hashText(message.watchId), message.sequence);
    case "criCall":
      return KINDS.criCall ^ hashPair(hashText(message.id), message.request.kind.length);
    case "criCancel":
      return KINDS.criCancel ^ hashText(message.id);
    case "criConnect":
      return KINDS.criConnect;
    case "criHello":
      return KINDS.criHello ^ message.incarnation;
    case "criAnswer":
      return KINDS.criAnswer ^ hashPair(hashText(message.id), message.version);
    case "criEvent":
      return KINDS.criEvent ^ hashPair(hashText(message.pod.podUid), message.version);
    case "netPacket":
    case "netDeliver":
      return KINDS[message.kind] ^ hashPair(hashText(message.packet.id), message.packet.step.length);
    case "netDelivered":
      return KINDS.netDelivered ^ hashPair(hashText(message.packet.id), hashText(message.peer));
    case "netReply":
      return KINDS.netReply ^ hashPair(hashText(message.id), hashText(message.peer));
    case "dnsQuery":
      return KINDS.dnsQuery ^ hashPair(hashText(message.id), hashText(message.name));
    case "dnsAnswer":
      return KINDS.dnsAnswer ^ hashPair(hashText(message.id), message.result.records.length);
    default:
      return digestStoreMessage(message satisfies StoreMessage);
  }
}

function digestResponse(response: ApiResponse): number {
  switch (response.kind) {
    case "object":
      return revisionOf(response.object);
    case "list":
      return hashPair(Number(response.resourceVersion), response.items.length);
    case "status":
      return response.status.code;
    default:
      return unreachable(response);
  }
}

/** A 32-bit hash of a state, mostly of counters that grow with everything a process does. */
export function digestState(state: State): number {
  switch (state.kind) {
    case "member":
      return digestStoreState(state);
    case "apiServer":
      return (
        hashPair(state.ids, state.uids) ^
        hashPair(state.flights.size, state.watchers.size) ^
        hashPair(state.calls.size, state.endpoint)
      );
    case "controllerManager":
      return hashPair(state.api.ids, state.wakeAt) ^ hashPair(state.api.calls.size, state.phase.length);
    case "scheduler":
      return hashPair(state.api.ids, state.api.calls.size);
    case "kubelet":
      return hashPair(state.ids, state.api.ids) ^ hashPair(state.workers.size, state.calls.size);
    case "runtime":
      return hashPair(state.ids, state.version) ^ state.operations.length;
    case "kubectl":
      return hashPair(state.api.ids, state.wakeAt);
    case "proxy":
      return hashPair(state.api.ids, state.syncs) ^ hashPair(state.kernel.flows.size, state.syncAt);
    case "dns":
      return hashPair(state.api.ids, state.api.wakeAt);
    case "trafficClient":
      return hashPair(state.ids, state.ports) ^ hashPair(state.pending.size, state.wakeAt);
    default:
      return unreachable(state);
  }
}

/**
 * Returns the name by which coverage tables and fault triggers (`on.detail`) identify a message: its kind, followed for
 * API messages by the verb and resource, as in `apiCall create pods`.
 */
export function messageDetail(message: Message): string {
  const { kind } = message;
  if (kind === "apiCall") {
    const { verb, resource } = message.request;
    const subresource = "subresource" in message.request ? message.request.subresource : "";
    return callName(verb, resource, subresource);
  }
  if (kind === "apiWatch") return callName("watch", message.request.resource, "");
  if (kind === "apiWatchEvents") {
    const [event] = message.events;
    if (event === undefined) return kind;
    const { name } = resourceOfKind(event.object.apiVersion, event.object.kind);
    return callName(event.type === "BOOKMARK" ? "bookmark" : "events", name, "");
  }
  if (kind === "criCall") return callName("cri", message.request.kind, "");
  return kind;
}

/**
 * A name that stands for all API requests that change an object, as opposed to the name of one request such as `apiCall
 * create pods`. Writes of Leases (heartbeats) and Events are excluded.
 */
export const API_WRITE = "apiWrite";

/** Returns {@link API_WRITE} if the message is an API write to anything but leases and events, and null otherwise. */
export function messageGroup(message: Message): string | null {
  if (message.kind !== "apiCall") return null;
  const { verb, resource } = message.request;
  return verb === "get" || verb === "list" || resource === "leases" || resource === "events" ? null : API_WRITE;
}

/** A cache of message names by verb, resource and subresource, so that each name is built only once. */
const NAMES = new NameTable(
  (verb) => new NameTable((resource) => new NameTable((subresource) => interned(nameOf(verb, resource, subresource)))),
);

function callName(verb: string, resource: string, subresource: string): string {
  return NAMES.get(verb).get(resource).get(subresource);
}

/**
 * Builds the name of a message, such as `apiCall create pods/binding`, `apiWatch pods`, `apiWatchEvents pods` or
 * `criCall startContainer`.
 */
function nameOf(verb: string, resource: string, subresource: string): string {
  const what = subresource === "" ? resource : `${resource}/${subresource}`;
  if (verb === "watch") return `apiWatch ${what}`;
  if (verb === "events") return `apiWatchEvents ${what}`;
  if (verb === "bookmark") return `apiWatchEvents ${what} bookmark`;
  return verb === "cri" ? `criCall ${what}` : `apiCall ${verb} ${what}`;
}
