import type { Call, SequentialModel } from "../history.ts";
import type { RecordedCall } from "./calls.ts";
import { type Edn, EdnReader, type Notation } from "./edn.ts";
import { EtcdReader } from "./etcd-operations.ts";
import type { HistoryError } from "./events.ts";
import { ednOf } from "./json-lines.ts";
import { REGISTER_MODELS, type RegisterModelName, RegisterReader } from "./register-operations.ts";
import { type InvalidHistory, type ParsedCalls, READING_OPTIONS, type ReadingOptions, readCalls } from "./source.ts";
import { TransactionReader } from "./transactions.ts";

/** The models whose histories are searched for an order that explains the answers. */
export type SearchModelName = RegisterModelName | "etcd" | "txn";

export interface ReadOptions extends ReadingOptions {
  /** The first value of each register, as the file would write it; null: nothing. */
  readonly initial: string | null;
  /** Whether a cas that fails without a reason found another value. Otherwise it just had no effect, as in Jepsen. */
  readonly strictCas: boolean;
}

const READ_OPTIONS: ReadOptions = { ...READING_OPTIONS, initial: null, strictCas: false };

/** Turns calls into operations of a model. */
export interface OperationReader<State, Op> {
  readonly flaws: readonly HistoryError[];
  /** The operation. Null if the call had no effect, was a read without an answer, or added an error to `flaws`. */
  read(call: RecordedCall): Op | null;
  /** The model, which may depend on the operations that were read. */
  model(): SequentialModel<State, Op>;
  /** The calls, with what the whole history shows about those without an answer. Left out: they stay as they are. */
  narrow?(calls: readonly Call<Op>[]): readonly Call<Op>[];
  /** Which answers were left out although they could be wrong; null: none. */
  unchecked?(): string | null;
}

/** A valid history. */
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
    const reader: OperationReader<unknown, unknown> =
      model === "etcd"
        ? new EtcdReader()
        : model === "txn"
          ? new TransactionReader(notation, initial)
          : new RegisterReader(REGISTER_MODELS[model], notation, options.strictCas, initial);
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
