/** Turns the messages of the modelled clients into gRPC calls at one real member, and its replies into their messages. */

import type { Effect, Input, Micros, ProcessId, RequestId } from "../../models/kernel/index.ts";
import type { ClientMessage, MemberTypes, StoreRequest } from "../../models/store/types.ts";
import type { ObservedWatchResponse } from "../../properties/store/watch-ledger.ts";
import { type HttpAnswer, UNREAD_LENGTH_MAX } from "../programs/sandbox/node/http.ts";
import type { ProgramTypes } from "../programs/sandbox/node/machine.ts";
import { asClusterRequest, type ClusterRequest, clusterCallOf, clusterResponseOf } from "./cluster-calls.ts";
import type { Membership } from "./membership.ts";
import { grpcCallOf, storeResponseOf, watchCallOf, watchResponseOf } from "./messages.ts";

/** A request for the program, or the effects with which the bridge answers by itself. */
type Translation =
  | { readonly id: RequestId; readonly body: ProgramTypes["request"] }
  | { readonly effects: readonly Effect<MemberTypes>[] };

interface OpenWatch {
  readonly client: ProcessId;
  /** The position in the stream at which each response ends. */
  readonly ends: number[];
  readonly compactedAtRequest: number;
  readLength: number;
  awaitsFragment: boolean;
}

const NOTHING: Translation = { effects: [] };

export class Bridge {
  /** The revision up to which the member has certainly compacted. */
  #compacted = 0;
  readonly #timeoutUs: Micros;
  readonly #revisions: ReadonlyMap<RequestId, number>;
  /** The open calls. Those of an operator have no client. */
  readonly #calls = new Map<RequestId, { readonly client: ProcessId | null; readonly kind: StoreRequest["kind"] }>();
  readonly #clusterCalls = new Map<RequestId, ClusterRequest>();
  readonly #membership: Membership;
  readonly #watches = new Map<RequestId, OpenWatch>();

  /** @param revisions the revision after the command of each call that was applied */
  constructor(timeoutUs: Micros, revisions: ReadonlyMap<RequestId, number>, membership: Membership) {
    this.#membership = membership;
    this.#revisions = revisions;
    this.#timeoutUs = timeoutUs;
  }

  /** Records that the member must refuse all later watches that start below this revision. */
  noteCompaction(revision: number): void {
    this.#compacted = Math.max(this.#compacted, revision);
  }

  /** Translates an operator's request or a client's message. */
  toProgram(input: Exclude<Input<MemberTypes>, { kind: "timer" }>): Translation {
    if (input.kind === "request") return this.#call(null, input.id, input.body);
    const client = input.from;
    const message = input.message as ClientMessage;
    if (message.kind === "call") return this.#call(client, message.id, message.request);
    const id = message.watchId;
    const watch = this.#watches.get(id);
    switch (message.kind) {
      case "watchCreate":
        this.#watches.set(id, {
          client,
          ends: [],
          readLength: 0,
          awaitsFragment: false,
          compactedAtRequest: this.#compacted,
        });
        return { id, body: watchCallOf(message.create) };
      case "watchCancel":
        this.#watches.delete(id);
        return { id, body: { stream: "cancel" } };
      case "watchProgress":
        if (watch === undefined)
          return { effects: [{ kind: "send", to: client, message: watchResponseOf(id, 0, null) }] };
        return { id, body: { stream: "send", message: { progress: {} } } };
      case "watchAck": {
        if (watch === undefined) return NOTHING;
        const length = watch.ends[message.sequence]! - watch.readLength;
        if (length < UNREAD_LENGTH_MAX / 2) return NOTHING;
        watch.readLength += length;
        return { id, body: { stream: "read", length } };
      }
    }
  }

  fromProgram(id: RequestId, answer: HttpAnswer): readonly Effect<MemberTypes>[] {
    const asked = this.#clusterCalls.get(id);
    if (asked !== undefined) return [{ kind: "reply", id, response: clusterResponseOf(asked, answer) as never }];
    const call = this.#calls.get(id);
    if (call !== undefined) {
      this.#calls.delete(id);
      let response = storeResponseOf(call.kind, answer);
      // etcd reads this revision only when it answers (EtcdServer.Compact), so later writes may have raised it.
      if (response.kind === "compact" && response.revision <= Math.max(...this.#revisions.values()))
        response = { ...response, revision: Math.min(response.revision, this.#revisions.get(id) ?? response.revision) };
      return [
        call.client === null
          ? { kind: "reply", id, response }
          : { kind: "send", to: call.client, message: { kind: "answer", id, response } },
      ];
    }
    const watch = this.#watches.get(id);
    if (watch === undefined) return [];
    const { client, ends, compactedAtRequest } = watch;
    const json = "isPartial" in answer ? answer.body : null;
    const response = watchResponseOf(id, ends.length, json);
    // The end of a stream must not count as a last fragment, or the client would deliver an incomplete response.
    if (json !== null) watch.awaitsFragment = response.fragment;
    const message: ObservedWatchResponse = { ...response, fragment: watch.awaitsFragment, compactedAtRequest };
    ends.push((ends.at(-1) ?? 0) + (json?.length ?? 0));
    if (message.canceled) this.#watches.delete(id);
    return [{ kind: "send", to: client, message }];
  }

  #call(client: ProcessId | null, id: RequestId, request: StoreRequest): Translation {
    const ofCluster = asClusterRequest(request);
    if (ofCluster !== null) {
      this.#clusterCalls.set(id, ofCluster);
      return { id, body: clusterCallOf(ofCluster, this.#membership, this.#timeoutUs) };
    }
    this.#calls.set(id, { client, kind: request.kind });
    const sent = request.kind === "moveLeader" ? { ...request, to: this.#membership.idOf(request.to) } : request;
    return { id, body: grpcCallOf(id, sent, this.#timeoutUs) };
  }
}
