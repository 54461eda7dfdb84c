import type { Draft, Input, MachineTypes, ProcessId, RequestId } from "../../../models/kernel/index.ts";
import type { Observer, ProcessView } from "../simulator/system.ts";
import { type Call, CallerNames } from "./history.ts";

/** Tells a history recorder how to recognize client calls and their outcomes in a simulated world. */
export interface CallFormat<T extends MachineTypes, Op> {
  /** Kinds of the messages that may be calls. */
  readonly messages: readonly string[];
  /**
   * Returns the call that a message invokes, with its response still unknown. Returns null if the message is not a
   * call.
   */
  invocation(message: T["message"]): { readonly id: RequestId; readonly op: Op } | null;
  /**
   * Visits the ids of the calls that a process was waiting for before a step, and is no longer waiting for after it.
   */
  ended(before: T["state"], after: T["state"], visit: (id: RequestId) => void): void;
  /** Determines the outcome of a call from the input of the step that ended it. */
  outcome(id: RequestId, op: Op, input: Input<T>): CallOutcome<Op>;
}

/**
 * The outcome of a call: it returned (`op` then includes the response), it certainly had no effect (`never`), or it is
 * unknown.
 */
export type CallOutcome<Op> =
  { readonly kind: "returned"; readonly op: Op } | { readonly kind: "never" } | { readonly kind: "unknown" };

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
  /** Called when it is certain that a call has not taken effect and never will. */
  never?(call: RecordedCall<Op>): void;
  /** Called when the client stops waiting for the response, which leaves the outcome unknown. */
  unknown?(call: RecordedCall<Op>): void;
}

/**
 * Records the calls of all clients in a run as a history. A call lasts from when its message is sent until the client
 * receives the response. If the client gives up or crashes first, the outcome is unknown.
 *
 * The recorder is an observer. A monitor that also observes other things must forward its hooks to the recorder.
 */
export class HistoryRecorder<T extends MachineTypes, Op> implements Observer<T> {
  readonly #format: CallFormat<T, Op>;
  readonly #listener: CallListener<Op>;
  readonly #calls: Draft<RecordedCall<Op>>[] = [];
  readonly #open = new Map<RequestId, Draft<RecordedCall<Op>>>();
  readonly #names = new CallerNames((client, index) => `${client}/${index + 1}`);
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
    const call: Draft<RecordedCall<Op>> = {
      process: this.#names.take(process.id),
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

  #end(call: Draft<RecordedCall<Op>>, outcome: CallOutcome<Op>): void {
    this.#open.delete(call.id);
    call.status = outcome.kind;
    if (outcome.kind === "returned") {
      call.op = outcome.op;
      call.returnedAt = this.#position++;
      this.#names.give(call.client, call.process);
    }
    this.#listener[outcome.kind]?.(call);
  }
}

const UNKNOWN = { kind: "unknown" } as const;
