import { sumBy } from "../../simulator/collections.ts";
import { nameOfKey } from "../models/multi-register.ts";
import { checkQueueHistory, type QueueHistory } from "../queue-history.ts";
import {
  type CollectionFindings,
  type CollectionViolation,
  checkSetHistory,
  explainsDeclines,
  type SetHistory,
} from "../set-history.ts";
import { CallFields } from "./call-fields.ts";
import type { RecordedCall } from "./calls.ts";
import type { Notation } from "./edn.ts";
import { isNil, unknownOperation } from "./events.ts";

export type { CollectionViolation };

/** The names of the operations on each kind of collection. */
export const COLLECTIONS = { set: ["add", "read"], queue: ["enqueue", "dequeue", "drain"] } as const;

/** Collects the calls on sets or queues, and checks them. Each key is a collection of its own. */
export class CollectionCalls extends CallFields {
  readonly #kind: keyof typeof COLLECTIONS;
  /** The calls by key. Only the lists of one kind of collection are used. */
  readonly #histories = new Map<string | null, SetHistory & QueueHistory>();
  #findings: readonly (CollectionFindings & { readonly key: string | null })[] | null = null;

  constructor(kind: keyof typeof COLLECTIONS, notation: Notation) {
    super(notation);
    this.#kind = kind;
  }

  /** The number of acknowledged elements whose loss no answer would have shown. */
  get unchecked(): number {
    return sumBy(this.#check(), ({ unchecked }) => unchecked);
  }

  /** Whether the loss of any acknowledged element would have shown. */
  get isComplete(): boolean {
    return this.unchecked === 0;
  }

  /** Whether some answer has an element. */
  get isObserved(): boolean {
    return this.#check().some(({ hasShownElement }) => hasShownElement);
  }

  /** The number of answers of `false` to additions, for the keys whose state does not explain them. A queue's never does. */
  get unexplainedDeclines(): number {
    return sumBy([...this.#histories.values()], (history) => (explainsDeclines(history) ? 0 : history.declines.length));
  }

  visit(call: RecordedCall): void {
    const { invocation, completion, invokedAt, returnedAt } = call;
    const { f } = invocation;
    const { line, type } = completion;
    const known: readonly string[] = COLLECTIONS[this.#kind];
    if (!known.includes(f)) {
      this.reject(invocation.line, "f", unknownOperation(f, known, this.notation));
      return;
    }
    const key = this.keyOf(call);
    if (key === undefined) return;
    this.#findings = null;
    const history = this.#histories.getOrInsertComputed(key, emptyHistory);
    const isDrain = f === "drain";
    if (f === "add" || f === "enqueue") {
      const element = this.#addedElement(call);
      const outcome = element === null ? null : this.outcomeOfChange(call, true);
      if (element === null || outcome === null) return;
      const addition = { invokedAt, returnedAt, line, element };
      if (outcome !== "fail") (f === "add" ? history.additions : history.enqueues).push(addition);
      else if (type === "ok") history.declines.push(addition);
    } else if (type === "ok") {
      const elements = this.#foundElements(call);
      if (f === "read") history.reads.push({ invokedAt, returnedAt, line, elements });
      // A dequeue that finds nothing says the same as a drain that finds nothing.
      else history.removals.push({ invokedAt, returnedAt, line, elements, isDrain: isDrain || elements.length === 0 });
    } else if (type === "info" && f !== "read") history.unknownRemovals.push({ invokedAt, returnedAt, line, isDrain });
  }

  /** Returns the first violation of the first key that has one, or null. */
  fault(): CollectionViolation | null {
    for (const { key, violation } of this.#check()) {
      if (violation === null) continue;
      const where = key === null ? "" : `key ${JSON.stringify(nameOfKey(key))}: `;
      return { line: violation.line, message: where + violation.message };
    }
    return null;
  }

  #check(): readonly (CollectionFindings & { readonly key: string | null })[] {
    const check = this.#kind === "set" ? checkSetHistory : checkQueueHistory;
    this.#findings ??= [...this.#histories].map(([key, history]) => ({ key, ...check(history) }));
    return this.#findings;
  }

  /** Returns the element of an add or an enqueue. Returns null if the call is invalid. */
  #addedElement(call: RecordedCall): string | null {
    const { f, value, line } = call.invocation;
    // A dequeue that returns nil has found nothing, so nil cannot be an element of a queue.
    if (value === null || (f === "enqueue" && isNil(value))) return this.rejectValue(line, "what is put in", value);
    return this.print(value);
  }

  #foundElements(call: RecordedCall): readonly string[] {
    const found = this.answerOf(call);
    if (found === null || found.kind === "nil") return [];
    if (call.invocation.f === "dequeue") return [this.print(found)];
    if ("items" in found) return found.items.map((item) => this.print(item));
    this.rejectValue(call.completion.line, "all elements, such as [1 2]", found);
    return [];
  }
}

function emptyHistory(): SetHistory & QueueHistory {
  return { additions: [], declines: [], reads: [], enqueues: [], removals: [], unknownRemovals: [] };
}
