import type { SequentialModel } from "../history.ts";
import { LOCK_HELD, type MultiRegisterOp, multiRegisterModel } from "../models/multi-register.ts";
import type { RecordedCall } from "./calls.ts";
import { type Edn, type Notation, printEdn } from "./edn.ts";
import { formatName, formatValue, type HistoryError, isNil, unknownOperation } from "./events.ts";

/** The action of an operation on a register. A lock is a register that is held or empty. */
type RegisterAction = "read" | "write" | "delete" | "append" | "cas" | "acquire" | "release";

/**
 * Describes how histories use a register-like model: the action on the register that each operation name stands for,
 * and whether calls have keys.
 */
interface ModelOperations {
  readonly deeds: Readonly<Record<string, RegisterAction>>;
  /** Whether the model is a key-value store, whose calls must have a key. A store may return "" for a missing key. */
  readonly isStore: boolean;
}

const REGISTER = { read: "read", write: "write" } as const;

/** The models that are registers, by the names that users give. */
export const REGISTER_MODELS = {
  register: { isStore: false, deeds: REGISTER },
  "cas-register": { isStore: false, deeds: { ...REGISTER, cas: "cas" } },
  kv: {
    isStore: true,
    deeds: { get: "read", put: "write", set: "write", append: "append", delete: "delete", del: "delete", cas: "cas" },
  },
  mutex: { isStore: false, deeds: { acquire: "acquire", release: "release", lock: "acquire", unlock: "release" } },
} as const satisfies Readonly<Record<string, ModelOperations>>;

export type RegisterModelName = keyof typeof REGISTER_MODELS;

/** The empty string, as it is printed in EDN and JSON. */
const EMPTY = '""';

/** Turns calls into operations on registers. */
export class RegisterReader {
  readonly flaws: HistoryError[] = [];
  readonly #of: ModelOperations;
  readonly #notation: Notation;
  readonly #strictCas: boolean;
  readonly #initial: Edn | null;
  readonly #deletions: { value: string | null }[] = [];
  /** Whether any read returned nil. */
  #sawNothing = false;

  /** @param initial the initial value of each register, or null if registers start empty */
  constructor(of: ModelOperations, notation: Notation, strictCas: boolean, initial: Edn | null) {
    this.#of = of;
    this.#notation = notation;
    this.#strictCas = strictCas;
    this.#initial = initial;
  }

  /**
   * Returns the sequential model for the calls read so far. If a store never returned nil, assumes that it returns the
   * empty string for a missing key.
   */
  model(): SequentialModel<string | null, MultiRegisterOp> {
    const nothing = this.#of.isStore && !this.#sawNothing ? EMPTY : null;
    for (const deletion of this.#deletions) deletion.value = nothing;
    return { ...multiRegisterModel, initial: this.#initial === null ? nothing : this.#text(this.#initial) };
  }

  read(call: RecordedCall): MultiRegisterOp | null {
    const { invocation, completion } = call;
    const { f: name, line, value } = invocation;
    const { deeds, isStore } = this.#of;
    const action = Object.hasOwn(deeds, name) ? deeds[name] : undefined;
    if (action === undefined)
      return this.#reject(line, "f", unknownOperation(name, Object.keys(deeds), this.#notation));
    if (!this.#repeats(call, "key")) return null;
    if (isStore && isNil(invocation.key))
      return this.#reject(line, "key", `expected the key, not ${this.#format(invocation.key)}`);
    const key = isNil(invocation.key) ? null : printEdn(invocation.key!, this.#notation);
    if (action === "read") {
      if (completion.type !== "ok") return null;
      // The invocation of a read may carry the result: single-record calls and Knossos's output put it there. Reject
      // any other value.
      if (invocation.call === null && !isNil(value) && printEdn(value!) !== printEdn(completion.value ?? value!)) {
        const where = `what ${name} is answered stands in its ${formatName("ok", this.#notation)}`;
        return this.#reject(line, "value", `expected ${this.#nil()}, not ${this.#format(value)}: ${where}`);
      }
      if (completion.value === null)
        return this.#reject(completion.line, "value", `expected what was read, or ${this.#nil()}, not nothing`);
      const found = this.#text(completion.value);
      this.#sawNothing ||= found === null;
      return { kind: "read", name, key, value: found };
    }
    if (action === "delete") {
      if (completion.type === "fail") return null;
      const deletion = { kind: "write" as const, name, key, value: null };
      this.#deletions.push(deletion);
      return deletion;
    }
    if (action === "acquire" || action === "release") {
      const [from, to] = action === "acquire" ? [null, LOCK_HELD] : [LOCK_HELD, null];
      return completion.type === "fail"
        ? null
        : { kind: "cas", name, key, from, to, ok: completion.type === "ok" || undefined };
    }
    if (!this.#repeats(call, "value")) return null;
    if (action === "cas") return this.#cas(call, key);
    if (value === null) return this.#reject(line, "value", "expected a value, not nothing");
    if (action === "append" && value.kind !== "string")
      return this.#reject(line, "value", `expected a string, not ${this.#format(value)}`);
    if (completion.type === "fail") return null;
    if (action === "append") return { kind: "append", name, key, value: printEdn(value) };
    return { kind: "write", name, key, value: this.#text(value) };
  }

  #cas({ invocation: { f: name, line, value }, completion }: RecordedCall, key: string | null): MultiRegisterOp | null {
    const [from, to, more] = value?.kind === "vector" || value?.kind === "list" ? value.items : [];
    if (from === undefined || to === undefined || more !== undefined) {
      const example = this.#notation === "edn" ? "[1 3]" : "[1,3]";
      const expected = `expected the old and the new value, such as ${example}`;
      return this.#reject(line, "value", `${expected}, not ${this.#format(value)}`);
    }
    if (completion.type === "fail" && (completion.hasReason || !this.#strictCas)) return null;
    const ok = completion.type === "info" ? undefined : completion.type === "ok";
    return { kind: "cas", name, key, from: this.#text(from), to: this.#text(to), ok };
  }

  /** Prints a value in the notation of the file. Returns null for nil. */
  #text(value: Edn): string | null {
    return value.kind === "nil" ? null : printEdn(value, this.#notation);
  }

  /**
   * Whether the completion's key or value is absent or equals that of the invocation. Also accepts a result such as
   * `true`, or an error reason if the type is not `ok`. Otherwise records a validation error.
   */
  #repeats({ invocation, completion }: RecordedCall, field: "key" | "value"): boolean {
    const [asked, answered] = [invocation[field], completion[field]];
    if (isNil(answered) || answered === asked || answered!.kind === "boolean") return true;
    if (field === "value" && completion.type !== "ok" && answered!.kind !== asked?.kind) return true;
    if (asked !== null && printEdn(answered!) === printEdn(asked)) return true;
    const expected = `expected ${this.#format(asked)}, as in its call on line ${invocation.line}`;
    this.#reject(completion.line, field, `${expected}, not ${this.#format(answered)}`);
    return false;
  }

  #reject(line: number, field: HistoryError["field"], message: string): null {
    this.flaws.push({ line, field, message });
    return null;
  }

  #nil(): string {
    return this.#notation === "edn" ? "nil" : "null";
  }

  #format(value: Edn | null): string {
    return formatValue(value, this.#notation);
  }
}
