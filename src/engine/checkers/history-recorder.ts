import type { Input, MachineTypes, ProcessId, RequestId } from "../../../models/kernel/index.ts";
import type { Observer, ProcessView } from "../simulator/system.ts";
import type { Call } from "./history.ts";

/** How to recognise the calls of clients in a world. */
export interface CallFormat<T extends MachineTypes, Op> {
  /** Kinds of the messages that may be calls. */
  readonly messages: readonly string[];
  /** The call that a message makes, its answer still unknown; null: it makes none. */
  invocation(message: T["message"]): { readonly id: RequestId; readonly op: Op } | null;
  /** Visits the calls whose answer a process waited for before a step, but not after it. */
  ended(before: T["state"], after: T["state"], visit: (id: RequestId) => void): void;
  /** The outcome of a call, as far as an input shows it. */
  outcome(id: RequestId, op: Op, input: Input<T>): CallOutcome<Op>;
}

/** The outcome of a call. `op` includes the answer. */
export type CallOutcome<Op> =
  | { readonly kind: "returned"; readonly op: Op }
  | { readonly kind: "never" }
  | { readonly kind: "unknown" };

export interface RecordedCall<Op> extends Call<Op> {
  readonly id: RequestId;
  readonly client: ProcessId;
  /** The process that was called. */
  readonly server: ProcessId;
  readonly status: "open" | CallOutcome<Op>["kind"];
}

/** Receives calls as they are recorded. */
export interface CallListener<Op> {
  invoked?(call: RecordedCall<Op>): void;
  returned?(call: RecordedCall<Op>): void;
  /** The call certainly did not happen, and will not. */
  never?(call: RecordedCall<Op>): void;
  /** The client has stopped waiting for the answer. */
  unknown?(call: RecordedCall<Op>): void;
}

type Mutable<T> = { -readonly [K in keyof T]: T[K] };

/**
 * Records the calls of all clients of a run as a history. A call lasts from when its message is sent until the client
 * takes the answer. If the client has given up or crashed before, the outcome is unknown.
 *
 * This is an observer. A monitor that also watches other things must pass its hooks on.
 */
export class HistoryRecorder<T extends MachineTypes, Op> implements Observer<T> {
  readonly #format: CallFormat<T, Op>;
  readonly #listener: CallListener<Op>;
  readonly #calls: Mutable<RecordedCall<Op>>[] = [];
  readonly #open = new Map<RequestId, Mutable<RecordedCall<Op>>>();
  /** By client: names of processes without an open call. After an unknown outcome, the name is never used again. */
  readonly #idle = new Map<ProcessId, string[]>();
  readonly #named = new Map<ProcessId, number>();
  #position = 0;

  constructor(format: CallFormat<T, Op>, listener: CallListener<Op> = {}) {
    this.#format = format;
    this.#listener = listener;
  }

  /** The history so far, without calls that never happened. The outcome of open calls is unknown. */
  calls(): readonly RecordedCall<Op>[] {
    return this.#calls.filter(({ status }) => status !== "never");
  }

  /** The open call with this id. */
  openCall(id: RequestId): RecordedCall<Op> | undefined {
    return this.#open.get(id);
  }

  onSend(process: ProcessView<T>, to: ProcessId, message: T["message"]): void {
    const made = this.#format.invocation(message);
    if (made === null || this.#open.has(made.id)) return;
    const call: Mutable<RecordedCall<Op>> = {
      process: this.#idle.get(process.id)?.pop() ?? this.#newName(process.id),
      op: made.op,
      invokedAt: this.#position++,
      returnedAt: Number.POSITIVE_INFINITY,
      id: made.id,
      client: process.id,
      server: to,
      status: "open",
    };
    this.#calls.push(call);
    this.#open.set(made.id, call);
    this.#listener.invoked?.(call);
  }

  onStep(_process: ProcessView<T>, before: T["state"], after: T["state"], input: Input<T>): void {
    if (this.#open.size === 0) return;
    this.#format.ended(before, after, (id) => {
      const call = this.#open.get(id);
      if (call !== undefined) this.#end(call, this.#format.outcome(id, call.op, input));
    });
  }

  onCrash(process: ProcessView<T>): void {
    for (const call of this.#open.values()) if (call.client === process.id) this.#end(call, UNKNOWN);
  }

  #end(call: Mutable<RecordedCall<Op>>, outcome: CallOutcome<Op>): void {
    this.#open.delete(call.id);
    call.status = outcome.kind;
    if (outcome.kind === "returned") {
      call.op = outcome.op;
      call.returnedAt = this.#position++;
      const idle = this.#idle.get(call.client);
      if (idle === undefined) this.#idle.set(call.client, [call.process]);
      else idle.push(call.process);
    }
    this.#listener[outcome.kind]?.(call);
  }

  #newName(client: ProcessId): string {
    const number = (this.#named.get(client) ?? 0) + 1;
    this.#named.set(client, number);
    return `${client}/${number}`;
  }
}

const UNKNOWN = { kind: "unknown" } as const;
