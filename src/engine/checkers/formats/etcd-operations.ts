import { isObject } from "../../../../models/kernel/index.ts";
import type { Compare, TxnOp } from "../../../../models/store/types.ts";
import { pluralize } from "../../narration/numbers.ts";
import { truncate } from "../../narration/text.ts";
import type { Call, SequentialModel } from "../history.ts";
import { type EtcdOp, type EtcdResult, etcdModel } from "../models/etcd-report.ts";
import type { StoreModelRequest, StoreModelState } from "../models/store.ts";
import type { RecordedCall } from "./calls.ts";
import type { Edn } from "./edn.ts";
import { narrowOpenCalls, SeenValues } from "./etcd-open-calls.ts";
import { type HistoryError, historyError } from "./events.ts";

/** A JSON object in an etcd report. Go writes null for an empty list, and may omit empty fields. */
type Fields = Readonly<Record<string, unknown>>;

/** A placeholder TTL. Leases never expire in this model, because the report has an event for each revoked lease. */
const TTL_US = 1_000_000;
/** The first number for a lease whose id is too long. */
const LONG_LEASES = 2 ** 52;

/** Small numbers for the ids of leases, which have more digits than a JavaScript number. */
type LeaseNumbers = Map<number | bigint, number>;

/** Thrown for a field of a report whose value is not understood. */
class InvalidField extends Error {
  readonly field: string;

  constructor(field: string, expected: string, found: unknown) {
    const json = JSON.stringify(found ?? undefined, (_, part: unknown) =>
      typeof part === "bigint" ? Number(part) : part,
    );
    super(`expected ${expected}, not ${truncate(json ?? "nothing")}`);
    this.field = field;
  }
}

/** Reads the reports of etcd's robustness tests (`client-N/operations.json`), in which long values are hashes. */
export class EtcdReader {
  readonly flaws: HistoryError[] = [];
  readonly #seen = new SeenValues();
  readonly #leases: LeaseNumbers = new Map();
  #pastReads = 0;

  model(): SequentialModel<StoreModelState, EtcdOp> {
    return etcdModel;
  }

  narrow(calls: readonly Call<EtcdOp>[]): readonly Call<EtcdOp>[] {
    return narrowOpenCalls(calls, this.#seen);
  }

  unchecked(): string | null {
    return this.#pastReads === 0
      ? null
      : pluralize(this.#pastReads, "read of a past revision", "reads of past revisions");
  }

  read(call: RecordedCall): EtcdOp | null {
    try {
      return this.#read(call);
    } catch (error) {
      if (!(error instanceof InvalidField)) throw error;
      this.flaws.push(historyError(call.invocation.line, error.field, error.message));
      return null;
    }
  }

  #read({ invocation, completion }: RecordedCall): EtcdOp | null {
    const input = plain(invocation.value);
    if (!isObject(input)) throw new InvalidField("Input", "a request of etcd's robustness tests", input);
    const request = requestOf(input, this.#leases);
    const output = completion.value === invocation.value ? null : plain(completion.value);
    if (completion.type === "ok" && !isObject(output)) throw new InvalidField("Output", "a response", output);
    if (completion.type === "fail") return null;
    if (completion.type !== "ok" || !isObject(output) || flag(output, "Persisted"))
      return request === null ? null : { request, answer: null };
    const txn = object(output, "Txn");
    const isRange = input["Type"] === "range";
    const results = (isRange ? [object(output, "Range")] : list(txn, "Results")).map(resultOf);
    for (const { kvs } of results) for (const kv of kvs) this.#seen.add(kv);
    if (request === null) {
      if (isRange) this.#pastReads++;
      return null;
    }
    const revision = number(output, "Revision");
    return {
      request,
      answer: {
        revision: revision > 0 ? revision : null,
        isRefused: text(output, "ClientError") !== "",
        succeeded: !flag(txn, "Failure"),
        results,
      },
    };
  }
}

/**
 * Converts a request in an etcd report into a request of the store model. Returns null if the request cannot be checked
 * against etcd's current state (a defragmentation, or a read of a past revision).
 */
function requestOf(input: Fields, leases: LeaseNumbers): StoreModelRequest | null {
  switch (input["Type"]) {
    case "txn": {
      const txn = object(input, "Txn");
      return {
        kind: "txn",
        compare: list(txn, "Conditions").map(compareOf),
        success: list(txn, "OperationsOnSuccess").map((one) => operationOf(one, leases)),
        failure: list(txn, "OperationsOnFailure").map((one) => operationOf(one, leases)),
      };
    }
    case "range": {
      const range = object(input, "Range");
      // Skip a read at an explicit revision, because it may return past data.
      return number(range, "Revision") > 0 ? null : rangeOf(range);
    }
    case "leaseGrant":
      return { kind: "leaseGrant", id: leaseOf(object(input, "LeaseGrant"), leases), ttlUs: TTL_US };
    case "leaseRevoke":
      return { kind: "leaseRevoke", id: leaseOf(object(input, "LeaseRevoke"), leases) };
    case "compact":
      return { kind: "compact", revision: number(object(input, "Compact"), "Revision") };
    case "defragment":
      return null;
    default:
      throw new InvalidField(
        "Type",
        "a request of etcd's robustness tests: txn, range, leaseGrant, leaseRevoke, compact or defragment",
        input["Type"],
      );
  }
}

function compareOf(condition: Fields): Compare {
  const version = number(condition, "ExpectedVersion");
  const key = text(condition, "Key");
  return version > 0
    ? { key, target: "version", result: "equal", operand: version }
    : { key, target: "mod", result: "equal", operand: number(condition, "ExpectedRevision") };
}

function operationOf(operation: Fields, leases: LeaseNumbers): TxnOp {
  switch (operation["Type"]) {
    case "put-operation": {
      const put = object(operation, "Put");
      const lease = leaseOf(put, leases);
      return { kind: "put", key: text(put, "Key"), value: valueOrHash(object(put, "Value")), lease, prevKv: false };
    }
    case "delete-operation":
      return { kind: "deleteRange", key: text(object(operation, "Delete"), "Key"), rangeEnd: "", prevKv: false };
    case "range-operation":
      return rangeOf(object(operation, "Range"));
    default:
      throw new InvalidField("Type", "put-operation, delete-operation or range-operation", operation["Type"]);
  }
}

function leaseOf(fields: Fields, leases: LeaseNumbers): number {
  const id = typeof fields["LeaseID"] === "bigint" ? fields["LeaseID"] : number(fields, "LeaseID");
  return id === 0 ? 0 : leases.getOrInsert(id, typeof id === "number" ? id : LONG_LEASES + leases.size);
}

function rangeOf(range: Fields): Extract<TxnOp, { kind: "range" }> {
  return {
    kind: "range",
    key: text(range, "Start"),
    rangeEnd: text(range, "End"),
    limit: number(range, "Limit"),
    revision: 0,
    serializable: false,
    keysOnly: false,
    countOnly: false,
  };
}

function resultOf(result: Fields): EtcdResult {
  const kvs = list(result, "KVs").map((kv) => ({
    key: text(kv, "Key"),
    value: valueOrHash(object(kv, "Value")),
    modRevision: number(kv, "ModRevision"),
  }));
  return { kvs, count: number(result, "Count"), deleted: number(result, "Deleted") };
}

function valueOrHash(value: Fields): string {
  const hash = number(value, "Hash");
  return hash === 0 ? text(value, "Value") : `#${hash}`;
}

/** Returns a function that reads a field of one type. A field that is null or missing has the value `empty`. */
function fieldReader<T>(expected: string, fits: (value: unknown) => boolean, empty: T) {
  return (fields: Fields, name: string): T => {
    const value = fields[name] ?? empty;
    if (!fits(value)) throw new InvalidField(name, expected, value);
    return value as T;
  };
}

const object = fieldReader<Fields>("an object", isObject, {});
const list = fieldReader<readonly Fields[]>(
  "a list of objects",
  (value) => Array.isArray(value) && value.every(isObject),
  [],
);
const text = fieldReader("a string", (value) => typeof value === "string", "");
const number = fieldReader("an integer", Number.isSafeInteger, 0);
const flag = fieldReader("true or false", (value) => typeof value === "boolean", false);

/** Converts an EDN value into a plain JavaScript value. */
function plain(value: Edn | null): unknown {
  switch (value?.kind) {
    case "string":
    case "boolean":
      return value.value;
    case "whole":
      return Number.isSafeInteger(Number(value.text)) ? Number(value.text) : BigInt(value.text);
    case "fraction":
      return Number(value.text);
    case "vector":
      return value.items.map(plain);
    case "map":
      return Object.fromEntries(value.entries.map(([key, item]) => [String(plain(key)), plain(item)]));
    default:
      return null;
  }
}
