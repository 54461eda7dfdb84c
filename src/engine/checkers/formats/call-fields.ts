import type { RecordedCall } from "./calls.ts";
import { type Edn, type Notation, printEdn } from "./edn.ts";
import { formatName, formatValue, type HistoryError, isNil, wordOf } from "./events.ts";
import type { Outcome } from "./outcomes.ts";

/** The answers to a change that only acknowledge it. */
const ACKNOWLEDGEMENTS = new Set(["true", "ok", ""]);

interface KnownKey {
  readonly kind: Edn["kind"];
  readonly text: string;
  readonly line: number;
}

/** The base of the readers of calls. It reads the fields that all models share, and collects the errors in them. */
export class CallFields {
  readonly flaws: HistoryError[] = [];
  readonly notation: Notation;
  /** The keys so far, by their text without quotes or a colon. */
  readonly #keys = new Map<string, KnownKey>();
  #first: { readonly hasKey: boolean; readonly line: number } | null = null;

  constructor(notation: Notation) {
    this.notation = notation;
  }

  /**
   * Returns the printed key of a call, null if it has none, or undefined after an error. Calls with different keys never
   * contradict each other, so a key that is missing or has another type on some lines could hide a violation.
   */
  keyOf({ invocation: { key, line }, completion }: RecordedCall): string | null | undefined {
    if (!isNil(completion.key) && !areEqual(completion.key, key)) {
      this.#rejectAnswer("key", key, line, completion.key, completion.line);
      return undefined;
    }
    const hasKey = !isNil(key);
    this.#first ??= { hasKey, line };
    if (hasKey !== this.#first.hasKey) {
      const expected = `expected ${hasKey ? "no key" : "a key"}, as on line ${this.#first.line}`;
      this.reject(line, "key", `${expected}, not ${this.format(key)}: either all calls have keys, or none`);
      return undefined;
    }
    return hasKey ? this.printKey(key!, line) : null;
  }

  /** Prints a key. Records an error, and returns undefined, if an earlier key differs from it only in its type. */
  printKey(key: Edn, line: number): string | undefined {
    const { kind } = key;
    if (kind !== "string" && kind !== "keyword" && kind !== "whole") return this.print(key);
    const name = kind === "string" ? key.value : kind === "keyword" ? key.name : key.text;
    const known = this.#keys.getOrInsertComputed(name, () => ({ kind, text: this.print(key), line }));
    if (known.kind === kind) return known.text;
    this.reject(line, "key", `expected ${known.text}, as on line ${known.line}, not ${this.format(key)}`);
    return undefined;
  }

  /**
   * Returns the outcome of a call that changes the object, or null after an error. Its answer may repeat the value of
   * the call, or acknowledge it. Any other answer might report a failure, so it is refused.
   *
   * @param mayDecline whether the answer `false` means that the call had no effect, as for a cas or a lock
   */
  outcomeOfChange({ invocation, completion }: RecordedCall, mayDecline: boolean): Outcome | null {
    const outcome = completion.type as Outcome;
    const asked = invocation.value;
    const answered = completion.value;
    if (isNil(answered) || areEqual(answered, asked)) return outcome;
    // The value of a call that did not succeed may be the reason.
    if (outcome !== "ok" && answered!.kind !== asked?.kind) return outcome;
    const word = wordOf(answered!);
    if (word !== null && ACKNOWLEDGEMENTS.has(word)) return outcome;
    if (word === "false" && mayDecline) return outcome === "ok" ? "fail" : outcome;
    if (answered!.kind === asked?.kind && invocation.line !== completion.line)
      return this.#rejectAnswer("value", asked, invocation.line, answered, completion.line);
    const accepted = `the value of the call, true, ${mayDecline ? "false, " : ""}${formatName("ok", this.notation)} or nothing`;
    return this.rejectValue(completion.line, `${accepted} as the answer to ${invocation.f}`, answered);
  }

  /** Returns the value that a successful call has read, or null after an error. */
  answerOf({ invocation, completion }: RecordedCall): Edn | null {
    const { f, value, line, call } = invocation;
    const nil = this.notation === "edn" ? "nil" : "null";
    if (completion.value === null) return this.rejectValue(completion.line, `what was read, or ${nil}`, null);
    // The invocation of a read may carry the result: single-record calls and Knossos's output put it there.
    if (call !== null || isNil(value) || areEqual(value, completion.value)) return completion.value;
    const where = `what ${f} is answered stands in its ${formatName("ok", this.notation)}`;
    return this.reject(line, "value", `expected ${nil}, not ${this.format(value)}: ${where}`);
  }

  reject(line: number, field: HistoryError["field"], message: string): null {
    this.flaws.push({ line, field, message });
    return null;
  }

  rejectValue(line: number, expected: string, found: Edn | null): null {
    return this.reject(line, "value", `expected ${expected}, not ${this.format(found)}`);
  }

  print(value: Edn): string {
    return printEdn(value, this.notation);
  }

  format(value: Edn | null): string {
    return formatValue(value, this.notation);
  }

  #rejectAnswer(field: "key" | "value", asked: Edn | null, since: number, answered: Edn | null, line: number): null {
    const expected = `expected ${this.format(asked)}, as in its call on line ${since}`;
    return this.reject(line, field, `${expected}, not ${this.format(answered)}`);
  }
}

export function areEqual(one: Edn | null, two: Edn | null): boolean {
  if (one === two) return true;
  if (one === null || two === null) return false;
  if (one.kind === "whole" && two.kind === "whole") return one.text === two.text;
  if (one.kind === "string" && two.kind === "string") return one.value === two.value;
  if (one.kind === "keyword" && two.kind === "keyword") return one.name === two.name;
  return printEdn(one) === printEdn(two);
}
