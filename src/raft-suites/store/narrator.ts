import type { ClientRequest, ClientResponse, StoreWorldTypes } from "../../../models/client/types.ts";
import type { Input } from "../../../models/kernel/index.ts";
import type { StoreDurable, StoreMessage, StoreRequest, StoreResponse } from "../../../models/store/types.ts";
import { type NarratedLine, type Narrator, WEIGHT } from "../../engine/narration/narrator.ts";
import { formatMicros, quoteValue } from "../../engine/narration/text.ts";
import type { TraceEntry } from "../../engine/simulator/trace.ts";
import { type MessageText, narrateMemberExit, recordText } from "../members/raft-narration.ts";
import {
  isRaftMessage,
  keysAndLeasesOf,
  raftInputOf,
  requestText,
  responseText,
  StoreCallNarrator,
  watchText,
  weightedForStore,
} from "../members/store-narration.ts";

/** The name under which traces show the sender of a request to a process. */
export const OPERATOR = "user";

/** Describes a run of a store and its clients in the terms of etcd's log and `etcdctl`. */
export class StoreNarrator implements Narrator<StoreWorldTypes> {
  readonly #store = new StoreCallNarrator();
  #sent: StoreMessage | null = null;

  tell({ what, process, atUs }: TraceEntry<StoreWorldTypes>): readonly NarratedLine[] {
    if (process === null) return [];
    const { id, state } = process;
    switch (what.kind) {
      case "lost": {
        if (this.#sent === null) return [];
        const phrase = this.#store.phrase(this.#sent, atUs);
        return [{ who: id, whom: what.to, ...phrase, what: `(lost) ${phrase.what}`, eventKind: "lose" }];
      }
      case "step": {
        const { input, before } = what;
        const lines = this.#inputLines(id, input, atUs);
        if (state.kind !== "member" || before?.kind !== "member") return lines;
        return [...lines, ...this.#store.step(id, raftInputOf(input), before, state)];
      }
      case "effect":
        return this.#effectLines(id, what.effect, process.durable, atUs);
      case "words": {
        const durable = process.durable as StoreDurable;
        return state.kind === "member"
          ? [...narrateMemberExit(id, state.raft, durable.raft), ...backendOnDisk(id, durable)]
          : [];
      }
      default:
        return [];
    }
  }

  /**
   * Returns the lines of the human-readable trace for a request or message that a process receives. Messages that
   * already got a line when they were sent get none.
   */
  #inputLines(id: string, input: Input<StoreWorldTypes>, atUs: number): NarratedLine[] {
    if (input.kind === "request") {
      const text = `${input.id}: ${workText(input.body)}`;
      return [{ who: OPERATOR, whom: id, what: text, weight: WEIGHT.detail, about: [input.id, ...keysOf(input.body)] }];
    }
    if (input.kind !== "receive") return [];
    const { from, message } = input;
    // Skip Raft messages, answers and watch responses, which already got their trace line when they were sent.
    if (isRaftMessage(message) || message.kind === "answer" || message.kind === "watchResponse") return [];
    const line = { who: from, whom: id, ...this.#store.phrase(message, atUs) };
    this.#store.take(message, atUs);
    return from === id ? [] : [line];
  }

  #effectLines(
    id: string,
    effect: Extract<TraceEntry<StoreWorldTypes>["what"], { kind: "effect" }>["effect"],
    durable: StoreWorldTypes["durable"],
    atUs: number,
  ): NarratedLine[] {
    switch (effect.kind) {
      case "send": {
        const { message, to } = effect;
        this.#sent = message;
        if (message.kind === "answer") return [{ who: to, whom: id, ...this.#store.phrase(message, atUs) }];
        if (message.kind === "watchResponse") return [{ who: id, whom: to, ...this.#store.phrase(message, atUs) }];
        return [];
      }
      case "reply": {
        const done = `${effect.id}: ${outcomeText(effect.response)}`;
        return [{ who: id, whom: OPERATOR, what: done, weight: WEIGHT.detail, about: [effect.id] }];
      }
      case "persist": {
        const { record, sync } = effect;
        if (record.kind !== "backend")
          return [weightedForStore({ who: id, ...recordText({ record, sync }, (durable as StoreDurable).raft) })];
        return [{ who: id, ...backendText("writes its backend", record), alike: `${id} writes its backend` }];
      }
      default:
        return [];
    }
  }
}

/**
 * Returns the trace text for the on-disk database (backend) of a store member. The text gives the backend's revision,
 * or points out that its recorded applied index does not match its content.
 */
function backendText(verb: string, { consistentIndex, content }: NonNullable<StoreDurable["backend"]>): MessageText {
  const { revision, consistentIndex: contentIndex } = content;
  const about = [`revision ${revision}`, `index ${consistentIndex}`];
  if (contentIndex === consistentIndex)
    return { what: `${verb}, at revision ${revision}`, weight: WEIGHT.plumbing, about };
  const what = `${verb}: it says that entry ${consistentIndex} is applied, but its content ends with entry ${contentIndex}`;
  return { what, weight: WEIGHT.change, about };
}

/**
 * Returns the trace line that describes the on-disk database (backend) with which a store member will start. Returns no
 * line if the member has none.
 */
function backendOnDisk(id: string, { backend }: StoreDurable): NarratedLine[] {
  return backend === null ? [] : [{ who: id, ...backendText("has on its disk a backend", backend) }];
}

function workText(request: StoreRequest | ClientRequest): string {
  switch (request.kind) {
    case "call":
      return requestText(request.request);
    case "increment":
      return `add 1 to ${request.key}`;
    case "transfer":
      return `move ${request.amount} from ${request.from} to ${request.to}`;
    case "setAdd":
      return `add ${quoteValue(request.element)} to the set ${request.set}`;
    case "setRead":
      return `read the set ${request.set}`;
    case "enqueue":
      return `put ${quoteValue(request.value)} into the queue ${request.queue}`;
    case "dequeue":
      return `take from the queue ${request.queue}`;
    case "lock":
      return `lock ${request.name} for ${formatMicros(request.holdUs)}, on a lease of ${formatMicros(request.ttlUs)}`;
    case "leaseHold":
      return `hold a lease of ${formatMicros(request.ttlUs)} for ${formatMicros(request.keepUs)}, with the keys ${request.keys.join(", ")}`;
    case "watch":
      return watchText(request.create);
    case "compactTo":
      return `compact all but the last ${request.keep} revisions`;
    default:
      return requestText(request);
  }
}

function keysOf(request: StoreRequest | ClientRequest): string[] {
  switch (request.kind) {
    case "call":
      return keysAndLeasesOf(request.request);
    case "increment":
      return [request.key];
    case "transfer":
      return [request.from, request.to];
    case "setAdd":
    case "setRead":
      return [request.set];
    case "enqueue":
    case "dequeue":
      return [request.queue];
    case "lock":
      return [request.name];
    case "leaseHold":
      return [...request.keys];
    case "watch":
      return [request.create.key];
    case "compactTo":
      return [];
    default:
      return keysAndLeasesOf(request);
  }
}

function outcomeText(response: StoreResponse | ClientResponse): string {
  if (response.kind !== "done") return responseText(response);
  const { outcome, code, result, answer } = response;
  if (answer !== null && outcome === "ok") return responseText(answer);
  const why = code === null ? "" : ` (${code})`;
  const yielded = result === null ? "" : `, ${quoteValue(result)}`;
  return `${{ ok: "done", failed: "FAILED", unknown: "it is not known whether it happened" }[outcome]}${why}${yielded}`;
}
