import type { Call, SequentialModel } from "../history.ts";
import type { RecordedCall } from "./calls.ts";
import { type Edn, EdnReader, type Notation } from "./edn.ts";
import { EtcdReader } from "./etcd-operations.ts";
import type { HistoryError } from "./events.ts";
import { ednOf } from "./json-lines.ts";
import { type DeclineOptions, REGISTER_MODELS, type RegisterModelName, RegisterReader } from "./register-operations.ts";
import { type InvalidHistory, type ParsedCalls, READING_OPTIONS, type ReadingOptions, readCalls } from "./source.ts";
import { TransactionReader } from "./transactions.ts";

/** The names of the models that are checked by searching for an order of the calls that explains the responses. */
export type SearchModelName = RegisterModelName | "etcd" | "txn";

export interface ReadOptions extends ReadingOptions, DeclineOptions {
  /** The initial value of each register, in the notation of the file. Null if registers start empty. */
  readonly initial: string | null;
}

const READ_OPTIONS: ReadOptions = { ...READING_OPTIONS, initial: null, strictCas: false };

/** Turns calls into operations of a model. */
export interface OperationReader<State, Op> {
  readonly flaws: readonly HistoryError[];
  /**
   * Converts a call into an operation of the model. Returns null if the call had no effect, was an unanswered read, or
   * was invalid, in which case the reader records a validation error.
   */
  read(call: RecordedCall): Op | null;
  /** The model, which may depend on the operations that were read. */
  model(): SequentialModel<State, Op>;
  /**
   * Returns the calls with the unanswered ones constrained by what the rest of the history shows. By default, the calls
   * stay unchanged.
   */
  narrow?(calls: readonly Call<Op>[]): readonly Call<Op>[];
  /** Returns a noun phrase for the responses that were skipped although they could be wrong. Returns null if there are none. */
  unchecked?(): string | null;
}

/** A valid history, converted into the calls to check and the sequential model to check them against. */
export interface ParsedHistory<State = unknown, Op = unknown>
  extends Omit<ParsedCalls<unknown>, "visitor" | "notation"> {
  readonly model: SequentialModel<State, Op>;
  /** The calls to be checked, in the order of their invocations. */
  readonly calls: readonly Call<Op>[];
  /** A noun phrase for the responses that `calls` omits although they could be wrong. Null if there are none. */
  readonly unchecked: string | null;
}

/** Reads a history whose calls are checked against a sequential model. */
export function readHistory(
  text: string,
  model: SearchModelName,
  given: Partial<ReadOptions> = {},
): ParsedHistory | InvalidHistory {
  const options = { ...READ_OPTIONS, ...given };
  const read = readCalls(text, options, (notation) => {
    const initial = options.initial === null ? null : parseGivenValue(options.initial, notation);
    const reader: OperationReader<unknown, unknown> =
      model === "etcd"
        ? new EtcdReader()
        : model === "txn"
          ? new TransactionReader(notation, initial)
          : new RegisterReader(REGISTER_MODELS[model], notation, options, initial);
    const calls: (Call<unknown> | null)[] = [];
    const visit = (call: RecordedCall) => {
      const op = reader.read(call);
      const { process, number, invokedAt, returnedAt } = call;
      calls[number] = op === null ? null : { process, op, invokedAt, returnedAt };
    };
    return { flaws: reader.flaws, visit, calls, reader };
  });
  if (read.kind === "flawed") return read;
  const { visitor, notation: _, ...rest } = read;
  const { reader } = visitor;
  const inOrder = visitor.calls.filter((call) => call !== null);
  const calls = reader.narrow?.(inOrder) ?? inOrder;
  return { ...rest, model: { ...reader.model(), name: model }, calls, unchecked: reader.unchecked?.() ?? null };
}

/**
 * Parses a value from the command line in the notation of the history file. Text that is not valid in that notation is
 * taken as a literal string.
 */
export function parseGivenValue(text: string, notation: Notation): Edn {
  try {
    if (notation === "json" && !/^-?\d+$/.test(text)) return ednOf(JSON.parse(text), 1);
    const reader = new EdnReader(text);
    const value = reader.next();
    if (value !== null && value.kind !== "symbol" && reader.rest().trim() === "") return value;
  } catch {
    // The text does not parse, so treat it as a literal string.
  }
  return { line: 1, kind: "string", value: text };
}
