import { difference } from "../../../models/kernel/contract.ts";
import {
  type ClockReading,
  type Draft,
  type MachineTypes,
  type ProcessId,
  type Refusal,
  type RequestId,
  Turn,
} from "../../../models/kernel/index.ts";
import { didYouMean } from "../../engine/narration/nearest.ts";
import { printable } from "../../engine/narration/text.ts";
import { fieldOf } from "../../engine/simulator/collections.ts";
import { CHUNK_LENGTH, type Chunks, hasCopies } from "../contract/chunk-types.ts";
import { deepCopy, pathTo, shapeOf } from "../contract/objects.ts";
import { contractError, currentPlace, show } from "../contract/places.ts";
import { type ProcessIdentity, running } from "../contract/processes.ts";

export type Fields = Record<string, unknown>;

/** The parts of a machine's definition against which its turns check their effects. */
export interface TurnRules {
  readonly durable: readonly string[];
  checkTimer(name: string): void;
}

/** The first argument of the handlers of `defineMachine`: a `Turn` that knows its process, and writes fields to disk. */
export class ProcessTurn<T extends MachineTypes> extends Turn<T> {
  /** The state. A handler may assign its fields, change them in place, or replace it. */
  declare state: Draft<T["state"]>;
  readonly #rules: TurnRules;
  #savedWithDurable: Fields | undefined;

  /** @internal Only `defineMachine` creates turns. */
  constructor(clock: ClockReading, state: T["state"], rules: TurnRules) {
    super(clock, state);
    this.#rules = rules;
  }

  /** The id of this process. */
  get id(): ProcessId {
    return runningProcess().id;
  }

  /** The ids of all other processes. */
  get peers(): readonly ProcessId[] {
    return runningProcess().peers;
  }

  /** The config of this process, from the option `processes`. */
  get config(): T["config"] {
    return runningProcess().config;
  }

  /** Sends a message to several processes, by default to all others. */
  broadcast(message: T["message"], to: readonly ProcessId[] = this.peers): void {
    if (!Array.isArray(to)) refuse(`broadcasts to ${show(to)}: expected a message, and then a list of processes`);
    for (let i = 0; i < to.length; i++) this.send(to[i]!, message);
  }

  /**
   * Answers that a request has had no effect, and never will. The history records the call as `failed`, with the reason
   * as its `error`. Do not refuse a request that may still take effect, such as one in a former leader's log.
   *
   * @param redirect the process that the client should ask instead, such as the leader
   */
  refuse(id: RequestId, reason = "refused", redirect: ProcessId | null = null): void {
    if (typeof reason !== "string") refuse(`refuses a request with ${show(reason)}: expected a reason as a string`);
    const { process } = running;
    if (redirect !== null && process !== null && redirect !== process.id && !process.peers.includes(redirect))
      refuse(
        `redirects a request to ${show(redirect)}, which is no process${didYouMean(String(redirect), process.peers)}`,
      );
    this.reply(id, { kind: "$refusal", reason, redirect } satisfies Refusal);
  }

  /**
   * Writes the present values of some fields in one atomic record, and syncs. The next start restores them.
   *
   * If one of the fields is `durable`, the others join the record in which the step writes all its durable fields. That
   * record is the step's first effect, so such a call must precede the step's messages, replies and other writes.
   */
  save(...fields: (keyof T["state"] & string)[]): void {
    const others = fields.filter((field) => !this.#rules.durable.includes(field));
    if (others.length === fields.length || others.length === 0) {
      this.persist(this.#recordOf(fields), true);
      return;
    }
    // Moving the write before such an effect would hide the bugs of a late write.
    if (this.effects.some(({ kind }) => kind === "send" || kind === "reply" || kind === "persist"))
      refuse(
        `saves ${show(others[0])} with a durable field after a message, a reply or a write. Durable fields are written first, so call save earlier in the step`,
      );
    this.#savedWithDurable = { ...this.#savedWithDurable, ...this.#checkedCopy(this.#recordOf(others)) };
  }

  /** @internal Returns the fields that `save` has added to the record of the durable fields. */
  static savedWithDurable<T extends MachineTypes>(turn: ProcessTurn<T>): Fields | undefined {
    return turn.#savedWithDurable;
  }

  /** Like `save`, but a power failure may lose the record until the next sync. */
  write(...fields: (keyof T["state"] & string)[]): void {
    this.persist(this.#recordOf(fields), false);
  }

  /** Makes all earlier writes durable before the next effect. */
  sync(): void {
    this.persist({}, true);
  }

  /** Writes values for some fields to the disk, without changing the state. */
  override persist(record: T["record"], sync: boolean): void {
    super.persist(this.#checkedCopy(record), sync);
  }

  #checkedCopy(record: unknown): Fields {
    if (typeof record !== "object" || record === null) refuse(`writes ${show(record)}: expected fields of its state`);
    for (const field in record) {
      if (!Object.hasOwn(this.state, field)) refuseField("writes", field, this.state);
      if (this.#rules.durable.includes(field))
        refuse(`writes ${show(field)} itself, which has no effect while that field is listed in durable`);
    }
    return copyValue(record as Fields);
  }

  /** Starts or restarts a timer, which fires once after a random delay between the two limits, in microseconds. */
  override setTimer(name: string, minUs: number, maxUs: number = minUs): void {
    this.#rules.checkTimer(name);
    super.setTimer(name, minUs, maxUs);
  }

  /** Stops a timer if it is running. */
  override cancelTimer(name: string): void {
    this.#rules.checkTimer(name);
    super.cancelTimer(name);
  }

  #recordOf(fields: readonly string[]): Fields {
    if (fields.length === 0) refuse('writes no field: expected names, as in save("term")');
    const record: Fields = {};
    for (const field of fields) record[field] = (this.state as Fields)[field];
    return record;
  }
}

export function runningProcess(): ProcessIdentity {
  return (
    running.process ??
    refuse("reads id, peers or turn.config, which only simulate provides. Use state: ({ config }) => … instead")
  );
}

/** Throws the error for a mistake of the running machine. */
export function refuse(problem: string): never {
  const owner = running.process === null ? "the machine" : `the machine of ${running.process.id}`;
  throw contractError(printable(`${owner} ${problem}`), currentPlace());
}

export function refuseField(verb: string, field: string, state: object): never {
  refuse(`${verb} ${show(field)}, which is no field of its initial state${didYouMean(field, Object.keys(state))}`);
}

/** Below this depth, the slower functions that can handle cycles take over. */
const DEPTH_MAX = 8;

/** Copies a value, so that no later change in place reaches the copy. */
export function copyValue<V>(value: V, depth = 0): V {
  if (typeof value !== "object" || value === null) return value;
  if (depth < DEPTH_MAX && Array.isArray(value)) {
    const copy = (value as unknown[]).slice();
    for (let i = 0; i < copy.length; i++) if (typeof copy[i] === "object") copy[i] = copyValue(copy[i], depth + 1);
    return copy as V;
  }
  if (depth < DEPTH_MAX && Object.getPrototypeOf(value) === Object.prototype) {
    const copy = { ...value } as Fields;
    for (const key in copy)
      if (typeof fieldOf(copy, key) === "object") copy[key] = copyValue(fieldOf(copy, key), depth + 1);
    return copy as V;
  }
  if (pathTo(value, "", hasPrivateContents) !== null)
    refuse(
      "has an object with private contents in a field that is copied. Keep it off the disk, and make state a function",
    );
  return deepCopy(value);
}

/** `verify` passes the time as an object that converts to a number. */
function hasPrivateContents(part: unknown): boolean {
  return typeof part === "object" && part !== null && shapeOf(part) === "opaque" && !(Symbol.toPrimitive in part);
}

/**
 * Whether a value still has the contents of a result of {@link copyValue}.
 *
 * @param chunks chunks that need no comparison with their own copies
 */
export function equalsCopy(value: unknown, copy: unknown, depth = 0, chunks: Chunks | null = null): boolean {
  if (value === copy || typeof value !== "object" || typeof copy !== "object" || value === null || copy === null)
    return Object.is(value, copy);
  if (depth < DEPTH_MAX && Array.isArray(value) && Array.isArray(copy))
    return value.length === copy.length && equalsItems(value, copy, depth + 1, chunks);
  if (depth >= DEPTH_MAX || value.constructor !== Object || copy.constructor !== Object)
    return difference(value, copy, "") === null;
  const keys = Object.keys(copy);
  let count = 0;
  for (const key in value)
    if (key !== keys[count++] || !equalsCopy(fieldOf(value, key), fieldOf(copy, key), depth + 1, chunks)) return false;
  return count === keys.length;
}

function equalsItems(items: unknown[], copies: unknown[], depth: number, chunks: Chunks | null): boolean {
  for (let i = 0; i < items.length; i++) {
    if (chunks !== null && hasCopies(copies, items, i, chunks)) i += CHUNK_LENGTH - 1;
    else if (!equalsCopy(items[i], copies[i], depth, chunks) && i in items) return false;
  }
  return true;
}
