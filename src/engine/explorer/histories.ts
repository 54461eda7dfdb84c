/** The history of the clients, for searches whose properties read it. */
import type { ProcessId } from "../../../models/kernel/index.ts";
import { type MemoryMeter, Pool } from "./pool.ts";
import type { Outcome, Stimulus } from "./processes.ts";
import type { Move } from "./state-space.ts";
import type { HistoryEvent } from "./types.ts";

/** The part of a step that clients see. */
export interface Visible {
  readonly stimulus: Stimulus;
  readonly replies: Outcome["replies"];
  /** Whether the process is down before the step, and after it. */
  readonly wasDown: boolean;
  readonly isDown: boolean;
}

export interface History {
  readonly id: number;
  /** The history before the last step that clients saw, and that step. Null for the empty history. */
  readonly last: { readonly before: History; readonly step: Visible } | null;
  readonly steps: readonly (readonly HistoryEvent[])[];
  /** The calls that wait for an answer, each with the index of the process that was asked. */
  readonly open: readonly (readonly [id: string, process: number])[];
  /** Whether the properties that depend on the history alone are known to hold for it. */
  isChecked: boolean;
}

export class Histories {
  readonly pool: Pool<History>;
  readonly #ids: readonly ProcessId[];

  constructor(ids: readonly ProcessId[], meter: MemoryMeter) {
    this.#ids = ids;
    this.pool = new Pool(meter);
    this.pool.get("", (id) => ({ id, last: null, steps: [], open: [], isChecked: false }));
  }

  /** Returns the history within a step, after the first `count` of its replies. */
  within(before: History, { stimulus, outcome }: Omit<Move, "local">, count: number): History {
    return this.after(before, { stimulus, replies: outcome.replies.slice(0, count), wasDown: false, isDown: false });
  }

  /** Returns the history after a step. */
  after(before: History, step: Visible): History {
    const { stimulus, replies, wasDown, isDown } = step;
    const { process } = stimulus;
    const events: HistoryEvent[] = [];
    let { open } = before;
    let key = "";
    const end = (event: HistoryEvent, detail: number | string) => {
      if (!open.some(([id]) => id === event.id)) return;
      open = open.filter(([id]) => id !== event.id);
      events.push(event);
      key += ` ${event.id}=${detail}`;
    };
    if (stimulus.kind === "request") {
      const id = `op${stimulus.n}`;
      events.push({ kind: "call", id, host: this.#ids[process]!, request: stimulus.body });
      open = [...open, [id, process]];
      key += ` ${process}:${stimulus.id}`;
      if (wasDown) end({ kind: "refused", id }, "refused");
    }
    for (const { id, response } of replies) end({ kind: "answer", id, answer: response.value }, response.id);
    if (isDown) for (const [id, asked] of open) if (asked === process) end({ kind: "broken", id }, "broken");
    if (events.length === 0) return before;
    const steps = [...before.steps, events];
    return this.pool.get(`${before.id}${key}`, (id) => ({ id, last: { before, step }, steps, open, isChecked: false }));
  }
}
