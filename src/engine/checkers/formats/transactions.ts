import type { SequentialModel } from "../history.ts";
import { type TransactionOp, transactionModel } from "../models/transactions.ts";
import { TransactionLog, type TransactionOutcome } from "../transactions/log.ts";
import { areEqual, CallFields } from "./call-fields.ts";
import type { RecordedCall } from "./calls.ts";
import type { Edn, Notation } from "./edn.ts";
import { isNil } from "./events.ts";

const OUTCOMES: Readonly<Record<string, TransactionOutcome>> = { ok: "committed", fail: "aborted", info: "unknown" };

/**
 * Collects calls whose values are transactions into a transaction log. A transaction is a list of `[:r key value]`, and
 * `[:w key value]` or `[:append key value]`. The completion of a call has the values that were read.
 */
export class TransactionCalls extends CallFields {
  readonly log = new TransactionLog();
  readonly #initial: string | number | null;
  #hasRegisters = false;
  /** The keys that committed transactions have written. */
  readonly writtenKeys = new Set<string>();
  /** The keys from which a committed transaction has read a value that it did not write itself. */
  readonly observedKeys = new Set<string>();

  /** @param initial the initial value of each register, or null if registers start empty */
  constructor(notation: Notation, initial: Edn | null) {
    super(notation);
    this.#initial = initial === null ? null : this.#valueOf(initial);
  }

  get isObserved(): boolean {
    return this.observedKeys.size > 0;
  }

  visit(call: RecordedCall): void {
    const { process, completion, invokedAt, returnedAt } = call;
    const operations = operationsOf(call, this);
    this.log.begin({ process, outcome: OUTCOMES[completion.type]!, invokedAt, returnedAt });
    for (const { kind, key, value } of operations) {
      if (kind === "write" && this.#isInitial(value)) this.log.reset(key);
      else if (kind === "write") this.log.write(key, this.#valueOf(value));
      else if (kind === "append") this.log.append(key, this.#valueOf(value));
      else if (completion.type !== "ok") continue;
      else if (value.kind === "vector" || value.kind === "list")
        this.log.readList(
          key,
          value.items.map((item) => this.#valueOf(item)),
        );
      else if (this.#isInitial(value)) this.log.readNothing(key);
      else {
        this.log.readValue(key, this.#valueOf(value));
        this.#hasRegisters = true;
      }
      this.#hasRegisters ||= kind === "write";
    }
    if (completion.type === "ok") this.#noteKeys(operations);
    if (this.#hasRegisters && this.log.hasLists)
      this.reject(completion.line, "value", "expected registers or lists in a history, not both");
  }

  #noteKeys(operations: readonly RecordedOperation[]): void {
    let ownWrites: Map<string, number> | undefined;
    for (const { kind, key, value } of operations) {
      if (this.observedKeys.has(key)) continue;
      const own = ownWrites?.get(key) ?? 0;
      if (kind !== "read") {
        this.writtenKeys.add(key);
        ownWrites = (ownWrites ?? new Map<string, number>()).set(key, own + 1);
      } else if (!this.#isInitial(value) && (itemsOf(value)?.length ?? 1) > own) this.observedKeys.add(key);
    }
  }

  #isInitial(value: Edn): boolean {
    return value.kind === "nil" || (this.#initial !== null && this.#valueOf(value) === this.#initial);
  }

  /**
   * Converts a value to its form in the log: small integers stay numbers, which use less memory, and all other values
   * become text.
   */
  #valueOf(value: Edn): string | number {
    return value.kind === "whole" && value.text.length < 10 ? Number(value.text) : this.print(value);
  }
}

/**
 * Converts the transactions in a history into operations for the linearizability search, which treats the whole store
 * as a single object.
 */
export class TransactionReader extends CallFields {
  readonly #initial: string | null;

  constructor(notation: Notation, initial: Edn | null) {
    super(notation);
    this.#initial = initial === null ? null : this.print(initial);
  }

  model(): SequentialModel<ReadonlyMap<string, string>, TransactionOp> {
    return transactionModel(this.#initial, this.notation === "edn" ? " " : ",");
  }

  read(call: RecordedCall): TransactionOp | null {
    const operations = operationsOf(call, this);
    if (call.completion.type === "fail") return null;
    const isAnswered = call.completion.type === "ok";
    return operations.map(({ kind, key, value }) => {
      const isNothing = value.kind === "nil" || itemsOf(value)?.length === 0;
      const text = kind !== "append" && isNothing ? null : this.print(value);
      return { kind, key, value: kind === "read" && !isAnswered ? undefined : text };
    });
  }
}

interface RecordedOperation {
  readonly kind: "read" | "write" | "append";
  readonly key: string;
  readonly value: Edn;
}

/**
 * Parses the operations of a transaction: from its completion, which includes the results, if that has them, and
 * otherwise from its invocation. If calls have keys, as in `jepsen.independent`, each of those is a store of its own.
 */
function operationsOf(call: RecordedCall, fields: CallFields): readonly RecordedOperation[] {
  const { invocation, completion } = call;
  const isCommitted = completion.type === "ok";
  const hasResults = isCommitted && completion.value !== null;
  const { value, line } = hasResults ? completion : invocation;
  const wrong = (expected: string, found: Edn | null) => {
    fields.rejectValue(isCommitted ? completion.line : line, expected, found);
    return [];
  };
  const store = fields.keyOf(call);
  if (store === undefined) return [];
  const items = itemsOf(value);
  if (items === null) return wrong("a transaction such as [[:r :x nil] [:append :y 1]]", value);
  const asked = value === invocation.value ? null : itemsOf(invocation.value);
  if (asked !== null && (asked.length !== items.length || !asked.every((one, i) => isAnswerTo(one, items[i]!))))
    return wrong(`the operations of its call on line ${invocation.line}, with the results of its reads`, value);
  const operations: RecordedOperation[] = [];
  for (const operation of items) {
    const [f, key, found, more] = itemsOf(operation) ?? [];
    const kind = kindOf(f);
    if (kind === null || key === undefined || more !== undefined || (kind !== "read" && found === undefined))
      return wrong("an operation such as [:r :x nil], [:w :x 1] or [:append :x 1]", operation);
    if (kind === "read" && isCommitted && (found === undefined || !hasResults))
      return wrong(`what was read by ${fields.format(operation)}`, null);
    const name = fields.printKey(key, line);
    if (name === undefined) return [];
    operations.push({ kind, key: store === null ? name : `${store}/${name}`, value: found ?? { line, kind: "nil" } });
  }
  return operations;
}

/** Whether an operation of a completion repeats that of the invocation. It may add a value that was not known yet. */
function isAnswerTo(asked: Edn, answered: Edn): boolean {
  const one = itemsOf(asked) ?? [];
  const two = itemsOf(answered) ?? [];
  const kind = kindOf(one[0]);
  if (kind !== kindOf(two[0]) || !areEqual(one[1] ?? null, two[1] ?? null)) return false;
  return kind === "read" || isNil(one[2] ?? null) || areEqual(one[2]!, two[2] ?? null);
}

function kindOf(f: Edn | undefined): RecordedOperation["kind"] | null {
  const name = f?.kind === "keyword" ? f.name : f?.kind === "string" ? f.value.replace(/^:/, "") : "";
  if (name === "r" || name === "read") return "read";
  if (name === "w" || name === "write") return "write";
  return name === "append" ? "append" : null;
}

function itemsOf(value: Edn | null): readonly Edn[] | null {
  return value?.kind === "vector" || value?.kind === "list" ? value.items : null;
}
