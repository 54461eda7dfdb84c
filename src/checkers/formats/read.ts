import type { Call, SequentialModel } from "../history.ts";
import type { RecordedCall } from "./calls.ts";
import { REGISTER_MODELS, type RegisterModelName, RegisterReader } from "./cell-operations.ts";
import { type Edn, EdnReader, type Notation } from "./edn.ts";
import { EtcdReader } from "./etcd-operations.ts";
import type { HistoryError } from "./events.ts";
import { ednOf } from "./json-lines.ts";
import { type InvalidHistory, type ParsedCalls, READING_OPTIONS, type ReadingOptions, readCalls } from "./source.ts";
import { TransactionReader } from "./transactions.ts";

/** The models whose histories are searched for an order that explains the answers. */
export type SearchModelName = RegisterModelName | "etcd" | "txn";

/** How to read a history. */
export interface ReadOptions extends ReadingOptions {
  /** The first value of each register, as the file would write it; null: nothing. */
  readonly initial: string | null;
  /**
   * Whether a cas that fails without a reason found another value. Otherwise it only did not happen, as Jepsen defines
   * `fail`.
   */
  readonly strictCas: boolean;
}

const READ_OPTIONS: ReadOptions = { ...READING_OPTIONS, initial: null, strictCas: false };

/** Turns calls into operations of a model. */
export interface OperationReader<State, Op> {
  readonly flaws: readonly HistoryError[];
  /**
   * The operation; null: the call says nothing about the model's object, because it had no effect, or was a read without
   * an answer. Null may also mean that `flaws` has grown.
   */
  read(call: RecordedCall): Op | null;
  /** The model, which may depend on the operations that were read. */
  model(): SequentialModel<State, Op>;
  /** The calls, with what the whole history shows about those without an answer. Left out: they stay as they are. */
  narrow?(calls: readonly Call<Op>[]): readonly Call<Op>[];
  /** Which answers were left out although they could be wrong; null: none. */
  unchecked?(): string | null;
}

/** A history without flaws. */
export interface ParsedHistory<State = unknown, Op = unknown>
  extends Omit<ParsedCalls<unknown>, "visitor" | "notation"> {
  readonly model: SequentialModel<State, Op>;
  /** The calls to be checked, in the order of their invocations. */
  readonly calls: readonly Call<Op>[];
  /** Which answers the calls leave out although they could be wrong; null: none. */
  readonly unchecked: string | null;
}

/** Reads a history whose calls are checked against a sequential model. */
export function readHistory(
  bytes: Uint8Array,
  model: SearchModelName,
  given: Partial<ReadOptions> = {},
): ParsedHistory | InvalidHistory {
  const options = { ...READ_OPTIONS, ...given };
  const read = readCalls(bytes, options, (notation) => {
    const initial = options.initial === null ? null : parseGivenValue(options.initial, notation);
    const reader =
      model === "etcd"
        ? new EtcdReader()
        : model === "txn"
          ? new TransactionReader(notation, initial)
          : new RegisterReader(REGISTER_MODELS[model], notation, options.strictCas, initial);
    return new Calls(reader as OperationReader<unknown, unknown>);
  });
  if (read.kind === "flawed") return read;
  const { visitor, notation: _, ...rest } = read;
  const unchecked = visitor.reader.unchecked?.() ?? null;
  return { ...rest, model: { ...visitor.reader.model(), name: model }, calls: visitor.inOrder(), unchecked };
}

/** Collects the calls that a reader understands. */
class Calls<State, Op> {
  readonly reader: OperationReader<State, Op>;
  readonly #calls: (Call<Op> | null)[] = [];

  constructor(reader: OperationReader<State, Op>) {
    this.reader = reader;
  }

  get flaws(): readonly HistoryError[] {
    return this.reader.flaws;
  }

  visit(call: RecordedCall): void {
    const op = this.reader.read(call);
    const { process, number, invokedAt, returnedAt } = call;
    this.#calls[number] = op === null ? null : { process, op, invokedAt, returnedAt };
  }

  inOrder(): readonly Call<Op>[] {
    const calls = this.#calls.filter((call) => call !== null);
    return this.reader.narrow?.(calls) ?? calls;
  }
}

/** A value as the user writes it on the command line: in the notation of the file, or any other text for itself. */
export function parseGivenValue(text: string, notation: Notation): Edn {
  try {
    if (notation === "json" && !/^-?\d+$/.test(text)) return ednOf(JSON.parse(text), 1);
    const reader = new EdnReader(text);
    const value = reader.next();
    if (value !== null && value.kind !== "symbol" && reader.rest().trim() === "") return value;
  } catch {
    // It stands for itself.
  }
  return { line: 1, kind: "string", value: text };
}
