import type { ClusterTypes } from "../../../../models/cluster/types.ts";
import { type Effect, type Input, mapEntries, type ProcessId } from "../../../../models/kernel/index.ts";
import type { ApiRequest, ApiResponse, WatchEvent } from "../../../../models/machinery/api.ts";
import { controllerOf, keyFor, keyOf } from "../../../../models/machinery/meta.ts";
import { resourceNamed } from "../../../../models/machinery/resources.ts";
import type { StoreMessage } from "../../../../models/store/types.ts";
import {
  type NarratedLine,
  type Narrator,
  type Standstill,
  type Suspects,
  type Waiter,
  WEIGHT,
} from "../../../engine/narration/narrator.ts";
import { joinNames, withArticle } from "../../../engine/narration/text.ts";
import { BoundedMap } from "../../../engine/simulator/bounded-map.ts";
import type { TraceEntry } from "../../../engine/simulator/trace.ts";
import { describeRaftMessage, narrateRaftStep } from "../../../raft-suites/members/raft-narration.ts";
import { isRaftMessage, raftInputOf, weightedForCluster } from "../../../raft-suites/members/store-narration.ts";
import { isWriteRequest } from "../api-faults/requests.ts";
import { commandText, narrateComponentStep } from "./components.ts";
import { aliasesOfKey, delayText, objectLabel, relatedNames } from "./objects.ts";
import { subjectsOf } from "./subjects.ts";
import { suspectsOf } from "./suspects.ts";
import { findWaiters } from "./waiters.ts";
import { logEntryText, WriteNarrator } from "./writes.ts";

type State = ClusterTypes["state"];
type Message = ClusterTypes["message"];

/** The person who uses kubectl. */
const USER = "user";

/** A request that has not been answered yet. */
interface PendingRequest {
  readonly client: ProcessId;
  readonly request: ApiRequest;
}

/** Kinds of object that decide whether a pod fits on a node. */
const SCHEDULED_BY = new Set(["Node", "Pod", "PersistentVolume", "PersistentVolumeClaim", "StorageClass"]);

const PENDING_MAX = 5000;

/** Describes a run of a cluster: changes of objects, the work of schedulers, kubelets and runtimes, and elections. */
export class ClusterNarrator implements Narrator<ClusterTypes> {
  readonly subjects = subjectsOf;
  readonly #writes = new WriteNarrator();
  readonly #pending = new BoundedMap<string, PendingRequest>(PENDING_MAX);
  readonly #real: readonly string[];
  #sent: Message | null = null;

  /** @param real the components that real programs have replaced */
  constructor(real: readonly string[] = []) {
    this.#real = real;
  }

  tell({ what, process, atUs }: TraceEntry<ClusterTypes>): readonly NarratedLine[] {
    if (process === null) return [];
    const { id, state } = process;
    switch (what.kind) {
      case "lost":
        return this.#lossLines(id, what.to);
      case "step":
        return [
          ...this.#inputLines(id, what.input, what.before, state, atUs),
          ...narrateComponentStep(id, what.before, state),
        ];
      case "effect":
        return this.#effectLines(id, state, what.effect, atUs);
      default:
        return [];
    }
  }

  waiters(standstill: Standstill<ClusterTypes>): readonly Waiter[] {
    return findWaiters(this.#writes.objects, standstill);
  }

  suspectsOf(property: { readonly id: string }): Suspects {
    return suspectsOf(property, this.#real);
  }

  #inputLines(id: string, input: Input<ClusterTypes>, before: State, after: State, atUs: number): NarratedLine[] {
    if (after.kind === "member" && before.kind === "member") {
      const raftInput = raftInputOf(input);
      const ofRaft =
        raftInput === null
          ? []
          : narrateRaftStep(id, raftInput, before.raft, after.raft, logEntryText).map(weightedForCluster);
      const { application } = after.raft;
      const changes = application === before.raft.application ? [] : this.#writes.committed(id, application, atUs);
      return [...ofRaft, ...changes];
    }
    if (input.kind === "request" && after.kind === "kubectl") {
      const { what, about } = commandText(input.body as Parameters<typeof commandText>[0]);
      return [{ who: USER, what, weight: WEIGHT.turn, about: [input.id, ...about] }];
    }
    if (input.kind !== "receive") return [];
    const message = input.message as Message;
    if (message.kind === "apiCall") this.#pending.set(message.id, { client: input.from, request: message.request });
    if (message.kind === "apiWatchEvents") return this.#watchLines(id, input.from, message.events, before, after, atUs);
    if (message.kind === "apiWatchEnd" && message.status !== null) {
      const what = `ends its watch: ${message.status.code} ${message.status.reason}`;
      return [{ who: input.from, whom: id, what, weight: WEIGHT.detail, about: [] }];
    }
    const actors = { who: input.from, whom: id, about: [] };
    if (message.kind === "connectionReset") return [{ ...actors, what: "connection reset", weight: WEIGHT.detail }];
    if (message.kind === "connectionRefused")
      return [{ ...actors, what: "connection refused", weight: WEIGHT.plumbing }];
    return [];
  }

  /**
   * Returns the trace lines for the watch events that a client receives. A line is ranked as important only if its
   * event is late, arrives during a scheduling attempt for another pod, or is a deletion after which the scheduler does
   * not retry its waiting pods.
   */
  #watchLines(
    id: string,
    server: string,
    events: readonly WatchEvent[],
    before: State,
    after: State,
    atUs: number,
  ): NarratedLine[] {
    const waits = stillWaiting(before, after);
    const attempt = before.kind === "scheduler" ? before.attempt : null;
    return events.flatMap(({ type, object }): NarratedLine[] => {
      if (type === "BOOKMARK" || object.kind === "Lease") return [];
      const late = delayText(this.#writes.ageOf(object, atUs), "late");
      // A deleted object may make room for a pod. It is worth a line if the scheduler then tries no pod again.
      const isIgnored = type === "DELETED" && waits.length > 0;
      const ignored = isIgnored ? `, but it does not try ${joinNames(waits)} again` : "";
      // The current attempt uses a snapshot without this change.
      const isOther = attempt !== null && SCHEDULED_BY.has(object.kind) && attempt.queued.key !== keyOf(object);
      const meanwhile = !isOther ? "" : `, while it looks for a node for ${attempt.queued.key}`;
      return [
        {
          who: server,
          whom: id,
          what: `watch: ${type} ${objectLabel(object)}${late}${ignored}${meanwhile}`,
          weight: late + ignored + meanwhile === "" ? WEIGHT.plumbing : WEIGHT.change,
          about: [...(isIgnored ? waits : []), ...(isOther ? [attempt.queued.key] : []), ...relatedNames(object)],
        },
      ];
    });
  }

  #effectLines(id: string, state: State, effect: Effect<ClusterTypes>, atUs: number): NarratedLine[] {
    if (effect.kind === "reply") {
      const response = effect.response as { readonly kind: string; readonly status?: { readonly message: string } };
      if (response.kind === "done") return [];
      const why = response.kind === "failed" ? `fails: ${response.status?.message}` : "gives up";
      return [{ who: id, what: `command ${effect.id} ${why}`, weight: WEIGHT.change, about: [effect.id] }];
    }
    if (effect.kind !== "send") return [];
    const message = effect.message as Message;
    this.#sent = message;
    if (message.kind === "apiCall") {
      this.#writes.asked(message.id, atUs);
      if (!isWriteRequest(message.request)) return [];
      // A write that succeeds gets another line when it is committed.
      const { what, about } = requestText(message.request);
      const changes = message.request.verb === "update" ? this.#writes.changesTo(message.request.object) : "";
      const text = `${what}${changes}`;
      const actors = { who: id, whom: effect.to };
      return [{ ...actors, what: `asks to ${text}`, request: text, weight: WEIGHT.plumbing, about, call: message.id }];
    }
    if (state.kind === "apiServer" && message.kind === "call")
      this.#writes.sent(id, state, message as StoreMessage, atUs);
    if (message.kind !== "apiAnswer") return [];
    const asked = this.#pending.get(message.id);
    this.#pending.delete(message.id);
    return asked === undefined
      ? []
      : refusal(id, asked, message.response).map((line) => ({ ...line, call: message.id }));
  }

  #lossLines(id: string, to: string): NarratedLine[] {
    const message = this.#sent;
    if (message === null) return [];
    if (isRaftMessage(message)) {
      const phrase = weightedForCluster(describeRaftMessage(message, logEntryText));
      return [{ who: id, whom: to, ...phrase, what: `(lost) ${phrase.what}`, eventKind: "lose" }];
    }
    const actors = { who: id, whom: to };
    if (message.kind === "apiCall") {
      const { what, about } = requestText(message.request);
      const weight = isWriteRequest(message.request) ? WEIGHT.change : WEIGHT.detail;
      return [{ ...actors, what: `(lost) ${what}`, weight, about }];
    }
    if (message.kind === "apiWatchEvents") {
      const names = message.events.map(({ type, object }) => `${type} ${objectLabel(object)}`);
      const about = message.events.flatMap(({ object }) => relatedNames(object));
      return [{ ...actors, what: `(lost) ${joinNames(names)}`, weight: WEIGHT.change, about }];
    }
    return [{ ...actors, what: `(lost) ${message.kind}`, weight: WEIGHT.plumbing, about: [] }];
  }
}

/** The pods that were unschedulable before a step of the scheduler, and still are. */
function stillWaiting(before: State, after: State): readonly string[] {
  if (before.kind !== "scheduler" || after.kind !== "scheduler") return [];
  const waited = new Set(mapEntries(before.queue.unschedulable).map(([, pod]) => pod));
  return mapEntries(after.queue.unschedulable)
    .map(([, pod]) => pod)
    .filter((pod) => waited.has(pod));
}

/**
 * Returns the trace line for a request that a server rejects. A successful request gets its line when it is committed.
 */
function refusal(id: string, { client, request }: PendingRequest, response: ApiResponse): NarratedLine[] {
  if (response.kind !== "status" || response.status.status === "Success") return [];
  const { code, reason, message } = response.status;
  const { what, about } = requestText(request);
  // Clients expect that an object may not exist.
  const isExpected = !isWriteRequest(request) || code === 404;
  const weight = isExpected ? WEIGHT.plumbing : code === 409 || code === 429 ? WEIGHT.detail : WEIGHT.change;
  const text = `${what}: REFUSED ${code} ${reason}, ${message}`;
  // The server makes another name for each attempt.
  const prefix = request.verb === "create" ? request.object.metadata.generateName : undefined;
  const same =
    prefix === undefined
      ? text
      : text.replace(/"[^"]*"/g, (name) => (name.startsWith(`"${prefix.slice(0, 50)}`) ? "" : name));
  return [{ who: client, whom: id, what: text, weight, about, same, outcomeOf: what }];
}

function requestText(request: ApiRequest): { readonly what: string; readonly about: readonly string[] } {
  const { verb, resource, namespace } = request;
  const { kind } = resourceNamed(resource);
  const named = "name" in request && request.name !== "" ? request.name : "";
  const name = verb === "create" && named === "" ? request.object.metadata.name : named;
  const subresource = "subresource" in request && request.subresource !== "" ? `${request.subresource} of ` : "";
  if (verb === "create" && (name === undefined || name === "")) {
    const owner = controllerOf(request.object);
    const whose = owner === null ? "" : ` for ${owner.kind} ${keyFor(namespace, owner.name)}`;
    return {
      what: `create ${withArticle(kind)}${whose}`,
      about: owner === null ? [] : [keyFor(namespace, owner.name), owner.uid],
    };
  }
  const key = name === undefined || name === "" ? namespace : keyFor(namespace, name);
  return { what: `${verb} ${subresource}${kind} ${key}`.trimEnd(), about: aliasesOfKey(key) };
}
