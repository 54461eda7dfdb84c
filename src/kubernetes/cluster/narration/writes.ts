import type { ApiServerState, Flight } from "../../../../models/apiserver/types.ts";
import { at, mapGet } from "../../../../models/kernel/index.ts";
import type { ApiRequest } from "../../../../models/machinery/api.ts";
import type { Event, KubeObject, Lease, Pod } from "../../../../models/machinery/kinds/index.ts";
import { keyOf, revisionOf } from "../../../../models/machinery/meta.ts";
import { resourceOfKind } from "../../../../models/machinery/resources.ts";
import type { KeyValue, StoreMessage, StoreState } from "../../../../models/store/types.ts";
import { placeOf } from "../../../../properties/cluster/ledger.ts";
import { storedObject } from "../../../../properties/cluster/stored-objects.ts";
import { COMMANDS } from "../../../../properties/store/commands.ts";
import { type NarratedLine, WEIGHT } from "../../../engine/narration/narrator.ts";
import { joinNames } from "../../../engine/narration/text.ts";
import { BoundedMap } from "../../../engine/simulator/bounded-map.ts";
import { requestText } from "../../../raft-suites/members/store-narration.ts";
import { delayText, describeNewObject, describeObjectChanges, objectLabel, relatedNames } from "./objects.ts";

/** A write that an API server has sent to the store. */
interface Write {
  readonly key: string;
  /** The value to write. Null if the write deletes the object. */
  readonly value: string | null;
  readonly server: string;
  /**
   * The client request that the API server was handling when it sent this write. Null if the server writes on its own.
   */
  readonly flight: Flight | null;
  readonly askedAtUs: number;
  /** Whether the write is conditional on the object being unchanged since the server read it. */
  readonly isChecked: boolean;
}

/**
 * The number of recent writes, request times and commit times that the narrator keeps in order to describe later
 * commits. Older entries are evicted.
 */
const WRITES_MAX = 5000;

/** Describes each change of an object when it is committed, and names the client that asked for it. */
export class WriteNarrator {
  readonly #writes = new BoundedMap<string, Write[]>(WRITES_MAX);
  readonly #objects = new Map<string, KubeObject>();
  readonly #askedAt = new BoundedMap<string, number>(WRITES_MAX);
  /** The time at which each revision was committed. */
  readonly #committedAt = new BoundedMap<number, number>(WRITES_MAX);
  #revision = 1;

  /** The objects in the store. */
  get objects(): readonly KubeObject[] {
    return [...this.#objects.values()];
  }

  /** Records the time at which a client sent a request. */
  asked(id: string, atUs: number): void {
    this.#askedAt.set(id, atUs);
  }

  /**
   * Records the writes in a message that an API server sends to the store, so that their commits can be attributed to a
   * client.
   */
  sent(server: string, state: ApiServerState, message: StoreMessage, atUs: number): void {
    if (message.kind !== "call" || message.request.kind !== "txn") return;
    const call = mapGet(state.calls, message.id);
    const flight = call?.kind === "flight" ? (mapGet(state.flights, call.owner) ?? null) : null;
    const askedAtUs = (flight === null ? undefined : this.#askedAt.get(flight.id)) ?? atUs;
    const isChecked = message.request.compare.length > 0;
    for (const op of message.request.success) {
      if (op.kind === "range") continue;
      const write = { key: op.key, value: op.kind === "put" ? op.value : null, server, flight, askedAtUs, isChecked };
      this.#writes.set(op.key, [...(this.#writes.get(op.key) ?? []).slice(-8), write]);
    }
  }

  /**
   * Returns the trace lines for the object changes that a store member has applied. Each revision is described only
   * once, for the first member that applies it.
   */
  committed(member: string, { events, eventsFrom, revision: last }: StoreState, atUs: number): NarratedLine[] {
    const lines: NarratedLine[] = [];
    for (let revision = Math.max(this.#revision + 1, eventsFrom); revision <= last; revision++) {
      this.#committedAt.set(revision, atUs);
      for (const kv of at(events, revision - eventsFrom) ?? []) lines.push(...this.#change(member, kv, atUs));
    }
    this.#revision = Math.max(this.#revision, last);
    return lines;
  }

  /**
   * Describes up to three changes that an update with `object` would make to the stored object, as a suffix such as `:
   * replicas 3 → 0`. Returns an empty string if there are none, or if the stored object is unknown.
   */
  changesTo(object: KubeObject): string {
    const path = resourceOfKind(object.apiVersion, object.kind).storage;
    const stored = this.#objects.get(`/registry/${path}/${keyOf(object)}`);
    // An update without a subresource ignores the status.
    const changes = stored === undefined ? [] : describeObjectChanges(withoutStatus(stored), withoutStatus(object));
    return changes.length === 0 ? "" : `: ${changes.slice(0, 3).join(", ")}`;
  }

  /** The time since this version of an object was committed. */
  ageOf(object: KubeObject, atUs: number): number {
    const committedAt = this.#committedAt.get(revisionOf(object));
    return committedAt === undefined ? 0 : atUs - committedAt;
  }

  #change(member: string, kv: KeyValue, atUs: number): NarratedLine[] {
    if (placeOf(kv.key) === null) return [];
    const before = this.#objects.get(kv.key) ?? null;
    const after = kv.version === 0 ? null : storedObject(kv.value);
    if (after === null) this.#objects.delete(kv.key);
    else this.#objects.set(kv.key, after);
    const object = after ?? before;
    if (object === null) return [];
    const write = this.#writes.get(kv.key)?.findLast(({ value }) => value === (kv.version === 0 ? null : kv.value));
    const flight = write?.flight ?? null;
    const actors =
      flight === null || flight.client === ""
        ? { who: write?.server ?? member }
        : { who: flight.client, whom: write!.server };
    const late = write === undefined ? "" : delayText(atUs - write.askedAtUs, "after the request");
    const isUnconditional = write?.isChecked === false && before !== null;
    const how = isUnconditional ? " without a check of its version" : "";
    const change = changeText(before, after, flight?.request ?? null, how, late);
    const facts = [`version ${kv.modRevision}`, `revision ${kv.modRevision}`];
    const line = {
      ...actors,
      ...change,
      about: relatedNames(object),
      eventKind: "write",
      facts,
      ...(flight && { call: flight.id }),
    };
    // The slices of a service change with each of its pods.
    const isOneOfMany = object.kind === "EndpointSlice" && before !== null && after !== null;
    return [isOneOfMany ? { ...line, alike: `update ${objectLabel(object)}` } : line];
  }
}

/** Describes a command in the store's log. Values are omitted, because they may be secret. */
export function logEntryText(text: string): string {
  const { op } = COMMANDS.read(text);
  if (op.kind === "leaseCheckpoint") return "a lease checkpoint";
  if (op.kind !== "txn") return "key" in op ? `${op.kind} ${shortKey(op.key)}` : requestText(op);
  const writes = op.success.map((one) => `${one.kind === "put" ? "write" : "delete"} ${shortKey(one.key)}`);
  const [check] = op.compare;
  const condition =
    check === undefined
      ? "without a check of its version"
      : check.operand === 0
        ? "if it does not exist"
        : `if it is still at revision ${check.operand}`;
  return `${joinNames(writes)} ${condition}`;
}

/** Returns a store key without its `/registry/` prefix, such as `minions/node-1`. */
function shortKey(key: string): string {
  return key.replace(/^\/registry\//, "");
}

function withoutStatus(object: KubeObject): KubeObject {
  const { status: _status, ...rest } = object as KubeObject & { readonly status?: unknown };
  return rest;
}

function changeText(
  before: KubeObject | null,
  after: KubeObject | null,
  request: ApiRequest | null,
  how: string,
  late: string,
): Pick<NarratedLine, "what" | "weight" | "outcomeOf"> {
  const object = (after ?? before)!;
  const name = objectLabel(object);
  if (object.kind === "Event") return { what: eventText(object) + late, weight: WEIGHT.detail };
  if (object.kind === "Lease") return leaseText(before as Lease | null, after as Lease | null);
  if (before === null) return { what: `create ${name}${describeNewObject(object)}${late}`, weight: WEIGHT.change };
  if (after === null)
    return { what: `delete ${name}: removed${late}`, weight: WEIGHT.change, outcomeOf: `delete ${name}` };
  const subresource = request !== null && "subresource" in request ? request.subresource : "";
  if (subresource === "binding")
    return { what: `bind ${name} to ${(after as Pod).spec.nodeName}${how}${late}`, weight: WEIGHT.change };
  const changes = describeObjectChanges(before, after);
  const more = changes.length > 5 ? `, and ${changes.length - 5} more changes` : "";
  const outcomeOf = `${verbOf(request?.verb ?? "update", subresource)} ${name}${how}`;
  const what = `${outcomeOf}${changes.length === 0 ? "" : `: ${changes.slice(0, 5).join(", ")}${more}`}${late}`;
  if (changes.length === 0) return { what, weight: WEIGHT.plumbing };
  // A status matters less than a spec, except for the phase of a pod and the status of a node.
  const isStatus = subresource === "status";
  const isReport = isStatus && object.kind !== "Node" && !changes.some((change) => change.startsWith("phase "));
  return { what, weight: isReport ? WEIGHT.detail : WEIGHT.change, outcomeOf };
}

function verbOf(verb: string, subresource: string): string {
  if (subresource === "eviction") return "evict";
  if (subresource === "status") return `${verb} status of`;
  // An object that is changed by a create is the quota that is charged for what is created.
  return verb === "create" ? "charge" : verb;
}

/** Formats an Event as `kubectl get events` shows it. */
function eventText(event: KubeObject): string {
  const { reason, message, involvedObject } = event as Partial<Event>;
  return `event ${reason ?? ""} ${involvedObject?.kind ?? ""} ${involvedObject?.name ?? ""}: ${message ?? ""}`;
}

/**
 * Returns the text and weight of the trace line for a change of a Lease. The line has the lowest weight unless the
 * holder changes.
 */
function leaseText(before: Lease | null, after: Lease | null): Pick<NarratedLine, "what" | "weight"> {
  const was = before?.spec?.holderIdentity ?? "";
  const is = after?.spec?.holderIdentity ?? "";
  const name = objectLabel((after ?? before)!);
  if (was === is) return { what: `renew ${name}`, weight: WEIGHT.plumbing };
  const holder = is === "" ? "nobody holds it" : `${is.replace(/_.*/, "")} holds it`;
  return { what: `${before === null ? "create" : "update"} ${name}: ${holder}`, weight: WEIGHT.detail };
}
