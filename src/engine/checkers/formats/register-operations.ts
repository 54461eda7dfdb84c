import { pluralize } from "../../narration/numbers.ts";
import type { SequentialModel } from "../history.ts";
import { LOCK_HELD, type MultiRegisterOp, multiRegisterModel } from "../models/multi-register.ts";
import { CallFields } from "./call-fields.ts";
import type { RecordedCall } from "./calls.ts";
import { type Edn, type Notation, printEdn } from "./edn.ts";
import { isNil, unknownOperation, wordOf } from "./events.ts";
import type { Outcome } from "./outcomes.ts";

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

/** Says which calls without an effect count as reads of their register. */
export interface DeclineOptions {
  /**
   * Whether a cas that fails without an error reason must have found a different value. If false, such a cas just had
   * no effect, as in Jepsen.
   */
  readonly strictCas: boolean;
  /** Whether the answer `false` means that a cas, a lock or a deletion has not found the value that it needs. */
  readonly checksDeclines?: boolean;
}

/** The empty string, as it is printed in EDN and JSON. */
const EMPTY = '""';

/** Turns calls into operations on registers. */
export class RegisterReader extends CallFields {
  readonly #of: ModelOperations;
  readonly #options: DeclineOptions;
  readonly #initial: Edn | null;
  /** The operations that write or expect a missing value. Only {@link model} knows how the store shows one. */
  readonly #deletions: { value: string | null }[] = [];
  readonly #casesOfNothing: { from: string | null; to: string | null }[] = [];
  /** Whether any read returned nil. */
  #sawNothing = false;
  #skippedDeclines = 0;

  /** @param initial the initial value of each register, or null if registers start empty */
  constructor(of: ModelOperations, notation: Notation, options: DeclineOptions, initial: Edn | null) {
    super(notation);
    this.#of = of;
    this.#options = options;
    this.#initial = initial;
  }

  /**
   * Returns the sequential model for the calls read so far. If a store never returned nil, assumes that it returns the
   * empty string for a missing key.
   */
  model(): SequentialModel<string | null, MultiRegisterOp> {
    const nothing = this.#of.isStore && !this.#sawNothing ? EMPTY : null;
    for (const deletion of this.#deletions) deletion.value = nothing;
    for (const cas of this.#casesOfNothing) {
      cas.from ??= nothing;
      cas.to ??= nothing;
    }
    return { ...multiRegisterModel, initial: this.#initial === null ? nothing : this.#text(this.#initial) };
  }

  unchecked(): string | null {
    return this.#skippedDeclines === 0 ? null : pluralize(this.#skippedDeclines, "answer of false", "answers of false");
  }

  read(call: RecordedCall): MultiRegisterOp | null {
    const { f: name, line, value } = call.invocation;
    const { deeds, isStore } = this.#of;
    const action = Object.hasOwn(deeds, name) ? deeds[name] : undefined;
    if (action === undefined) return this.reject(line, "f", unknownOperation(name, Object.keys(deeds), this.notation));
    if (isStore && isNil(call.invocation.key))
      return this.reject(line, "key", `expected the key, not ${this.format(call.invocation.key)}`);
    const key = this.keyOf(call);
    if (key === undefined) return null;
    if (action === "read") {
      const answer = call.completion.type === "ok" ? this.answerOf(call) : null;
      if (answer === null) return null;
      const found = this.#text(answer);
      this.#sawNothing ||= found === null;
      return { kind: "read", name, key, value: found };
    }
    if (action === "acquire" || action === "release") return this.#lock(call, action, key);
    const outcome = this.outcomeOfChange(call, action === "cas" || action === "delete");
    if (outcome === null) return null;
    if (action === "cas") return this.#cas(call, outcome, key);
    if (action === "delete" && outcome !== "fail") return this.#withNothing("write", name, key);
    if (action === "delete") return this.#isCheckedDecline(call) ? this.#withNothing("read", name, key) : null;
    if (value === null) return this.rejectValue(line, "a value", null);
    if (action === "append" && value.kind !== "string") return this.rejectValue(line, "a string", value);
    if (outcome === "fail") return null;
    if (action === "append") return { kind: "append", name, key, value: printEdn(value) };
    if (value.kind === "nil") return this.#withNothing("write", name, key);
    return { kind: "write", name, key, value: this.#text(value) };
  }

  #withNothing(kind: "read" | "write", name: string, key: string | null): MultiRegisterOp {
    const op = { kind, name, key, value: null };
    this.#deletions.push(op);
    return op;
  }

  /** Whether a change without an effect counts as a read. One that has succeeded has got the answer `false`. */
  #isCheckedDecline({ completion }: RecordedCall): boolean {
    if (completion.type !== "ok") return false;
    if (!this.#options.checksDeclines) this.#skippedDeclines++;
    return this.#options.checksDeclines === true;
  }

  #lock(call: RecordedCall, action: "acquire" | "release", key: string | null): MultiRegisterOp | null {
    const { type, value } = call.completion;
    // In Jepsen's histories, the type alone gives the outcome, and the value is the holder or a fencing token.
    const hasToken = this.notation === "edn" && value !== null && wordOf(value) !== "false";
    const outcome = hasToken ? type : this.outcomeOfChange(call, true);
    if (outcome === null || (outcome === "fail" && !this.#isCheckedDecline(call))) return null;
    const [from, to] = action === "acquire" ? [null, LOCK_HELD] : [LOCK_HELD, null];
    const ok = outcome === "info" ? undefined : outcome === "ok";
    return { kind: "cas", name: call.invocation.f, key, from, to, ok };
  }

  #cas(call: RecordedCall, outcome: Outcome, key: string | null): MultiRegisterOp | null {
    const { invocation, completion } = call;
    const { f: name, line, value } = invocation;
    const [from, to, more] = value?.kind === "vector" || value?.kind === "list" ? value.items : [];
    if (from === undefined || to === undefined || more !== undefined) {
      const example = this.notation === "edn" ? "[1 3]" : "[1,3]";
      return this.rejectValue(line, `the old and the new value, such as ${example}`, value);
    }
    const isStrict = this.#options.strictCas && !completion.hasReason;
    if (outcome === "fail" && !isStrict && !this.#isCheckedDecline(call)) return null;
    const ok = outcome === "info" ? undefined : outcome === "ok";
    const cas = { kind: "cas" as const, name, key, from: this.#text(from), to: this.#text(to), ok };
    if (cas.from === null || cas.to === null) this.#casesOfNothing.push(cas);
    return cas;
  }

  /** Prints a value in the notation of the file. Returns null for nil. */
  #text(value: Edn): string | null {
    return value.kind === "nil" ? null : this.print(value);
  }
}
