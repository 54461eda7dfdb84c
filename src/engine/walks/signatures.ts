import type { Input, MachineTypes } from "../../../models/kernel/index.ts";
import { fieldOf } from "../simulator/collections.ts";
import type { ProcessView } from "../simulator/system.ts";
import { Facts, type Frontier, mix } from "./frontier.ts";
import { shapeOf } from "./shapes.ts";
import { Layout, relationOf, SLOTS_MAX, Summary, TYPE } from "./summary.ts";

/**
 * Describes each step by facts that need no knowledge of the protocol, and reports them to a frontier. The facts are
 * comparisons, never values, so that a higher term or another request is nothing new. A step has two kinds of signature, each a set of facts:
 *
 * - how it changes the fields of the state, such as "an accept lowers `accepted.ballot`";
 * - how the new state compares with that of each other process, such as "equal ballots, but different values".
 */
export class SignatureReader<T extends MachineTypes> {
  readonly #frontier: Frontier;
  readonly #states: Layout;
  /** For each process, the state that was summarized last, and its summary. */
  readonly #summarized: unknown[] = [];
  readonly #summaries: Summary[];
  #before = new Summary();
  readonly #facts = new Facts(2 * SLOTS_MAX);
  readonly #isChanged = new Uint8Array(SLOTS_MAX);

  constructor(ids: readonly string[], frontier: Frontier) {
    this.#frontier = frontier;
    this.#states = new Layout(ids);
    this.#summaries = ids.map(() => new Summary());
  }

  /**
   * Describes the step that the process with this index has just taken.
   *
   * @param input null for a restart. Then `before` is the state at the crash, and the changes show what was forgotten
   */
  read(processes: readonly ProcessView<T>[], index: number, before: T["state"], input: Input<T> | null): void {
    const old = this.#summaryOf(index, before);
    const { state } = processes[index]!;
    if (old.version === this.#states.version && isUnchanged(processes[index]!, before, state))
      this.#summarized[index] = state;
    else {
      this.#summaries[index] = this.#before;
      this.#summarized[index] = undefined;
      this.#before = old;
    }
    const now = this.#summaryOf(index, state);
    const payload =
      input && (input.kind === "receive" ? input.message : input.kind === "request" ? input.body : input.name);
    if (!this.#readChange(index, shapeOf(payload), old, now)) return;
    for (const other of processes)
      if (other.index !== index && other.status === "up")
        this.#readPair(index, now, other.index, this.#summaryOf(other.index, other.state));
  }

  /** Drops outdated summaries before a walk, which may begin with the very states of an earlier one. */
  forget(): void {
    for (let i = 0; i < this.#summarized.length; i++)
      if (this.#summaries[i]!.version !== this.#states.version) this.#summarized[i] = undefined;
  }

  #summaryOf(index: number, state: unknown): Summary {
    const summary = this.#summaries[index]!;
    if (this.#summarized[index] !== state) this.#states.summarize(state, summary);
    this.#summarized[index] = state;
    return summary;
  }

  /** Notes the slots that a step has changed, and returns whether there are any. */
  #readChange(index: number, shape: number, old: Summary, now: Summary): boolean {
    const facts = this.#facts;
    facts.clear();
    for (let i = 0; i < this.#states.slots; i++) {
      const type = old.types[i];
      const isChanged = type !== now.types[i] || (type !== TYPE.absent && old.values[i] !== now.values[i]);
      this.#isChanged[i] = +isChanged;
      if (type === TYPE.flag) facts.add(mix(i, old.values[i]!), false);
      if (isChanged) facts.add(mix(i + SLOTS_MAX, relationOf(now, old, i)), true);
    }
    this.#frontier.meet(shape, facts, index, index);
    return facts.fresh > 0;
  }

  #readPair(index: number, own: Summary, otherIndex: number, other: Summary): void {
    const facts = this.#facts;
    facts.clear();
    for (let i = 0; i < this.#states.slots; i++) {
      if (own.types[i] === TYPE.absent && other.types[i] === TYPE.absent) continue;
      const relation = relationOf(own, other, i);
      if (relation !== 0) facts.add(mix(i, relation), this.#isChanged[i] === 1);
    }
    this.#frontier.meet(-1, facts, index, otherIndex);
  }
}

/** Whether a step has certainly left a state as it was. Only the guard of a user's machine rules out changes in place. */
export function isUnchanged(process: object, before: unknown, after: unknown): boolean {
  if ((process as { readonly machine?: { readonly isLive?: boolean } }).machine?.isLive !== false) return false;
  if (before === after) return true;
  if (before?.constructor !== Object || after?.constructor !== Object) return false;
  const keys = Object.keys(before);
  let count = 0;
  for (const key in after) if (key !== keys[count++] || fieldOf(before, key) !== fieldOf(after, key)) return false;
  return count === keys.length;
}
