import type { Compare, TxnOp } from "../../../../models/store/types.ts";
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

/** Reads the reports of etcd's robustness tests (`client-N/operations.json`), in which long values are hashes. */
export class EtcdReader {
  readonly flaws: HistoryError[] = [];
  readonly #seen = new SeenValues();
  #pastReads = 0;

  model(): SequentialModel<StoreModelState, EtcdOp> {
    return etcdModel;
  }

  narrow(calls: readonly Call<EtcdOp>[]): readonly Call<EtcdOp>[] {
    return narrowOpenCalls(calls, this.#seen);
  }

  unchecked(): string | null {
    return this.#pastReads === 0 ? null : `reads of past revisions are not checked: the file has ${this.#pastReads}`;
  }

  read({ invocation, completion }: RecordedCall): EtcdOp | null {
    const input = plain(invocation.value);
    const request = typeof input === "object" && input !== null ? requestOf(input as Fields) : undefined;
    if (request === undefined) {
      this.flaws.push(historyError(invocation.line, "value", "expected a request of etcd's robustness tests in Input"));
      return null;
    }
    const output = plain(completion.value) as Fields | null;
    if (completion.type !== "ok" || output === null || output["Persisted"] === true)
      return request === null ? null : { request, answer: null };
    const txn = object(output["Txn"]);
    const isRange = (input as Fields)["Type"] === "range";
    const results = (isRange ? [object(output["Range"])] : list(txn["Results"])).map(resultOf);
    for (const { kvs } of results) for (const kv of kvs) this.#seen.add(kv);
    if (request === null) {
      if (isRange) this.#pastReads++;
      return null;
    }
    const revision = number(output["Revision"]);
    return {
      request,
      answer: {
        revision: revision > 0 ? revision : null,
        isRefused: text(output["ClientError"]) !== "",
        succeeded: txn["Failure"] !== true,
        results,
      },
    };
  }
}

/**
 * Converts a request in an etcd report into a request of the store model. Returns null if the request cannot be checked
 * against etcd's current state (a defragmentation, or a read of a past revision), and undefined if its type is unknown.
 */
function requestOf(input: Fields): StoreModelRequest | null | undefined {
  switch (input["Type"]) {
    case "txn": {
      const txn = object(input["Txn"]);
      return {
        kind: "txn",
        compare: list(txn["Conditions"]).map(compareOf),
        success: list(txn["OperationsOnSuccess"]).map(operationOf),
        failure: list(txn["OperationsOnFailure"]).map(operationOf),
      };
    }
    case "range": {
      const range = object(input["Range"]);
      // Skip a read at an explicit revision, because it may return past data.
      return number(range["Revision"]) > 0 ? null : rangeOf(range);
    }
    case "leaseGrant":
      return { kind: "leaseGrant", id: number(object(input["LeaseGrant"])["LeaseID"]), ttlUs: TTL_US };
    case "leaseRevoke":
      return { kind: "leaseRevoke", id: number(object(input["LeaseRevoke"])["LeaseID"]) };
    case "compact":
      return { kind: "compact", revision: number(object(input["Compact"])["Revision"]) };
    case "defragment":
      return null;
    default:
      return undefined;
  }
}

function compareOf(condition: Fields): Compare {
  const version = number(condition["ExpectedVersion"]);
  const key = text(condition["Key"]);
  return version > 0
    ? { key, target: "version", result: "equal", operand: version }
    : { key, target: "mod", result: "equal", operand: number(condition["ExpectedRevision"]) };
}

function operationOf(operation: Fields): TxnOp {
  switch (operation["Type"]) {
    case "put-operation": {
      const put = object(operation["Put"]);
      const lease = number(put["LeaseID"]);
      return { kind: "put", key: text(put["Key"]), value: valueOrHash(put["Value"]), lease, prevKv: false };
    }
    case "delete-operation":
      return { kind: "deleteRange", key: text(object(operation["Delete"])["Key"]), rangeEnd: "", prevKv: false };
    default:
      return rangeOf(object(operation["Range"]));
  }
}

function rangeOf(range: Fields): Extract<TxnOp, { kind: "range" }> {
  return {
    kind: "range",
    key: text(range["Start"]),
    rangeEnd: text(range["End"]),
    limit: number(range["Limit"]),
    revision: 0,
    serializable: false,
    keysOnly: false,
    countOnly: false,
  };
}

function resultOf(result: Fields): EtcdResult {
  const kvs = list(result["KVs"]).map((kv) => ({
    key: text(kv["Key"]),
    value: valueOrHash(kv["Value"]),
    modRevision: number(kv["ModRevision"]),
  }));
  return { kvs, count: number(result["Count"]), deleted: number(result["Deleted"]) };
}

function valueOrHash(value: unknown): string {
  const { Value: short, Hash: hash } = object(value);
  return hash === undefined || hash === 0 ? text(short) : `#${hash}`;
}

const object = (value: unknown): Fields => (typeof value === "object" && value !== null ? (value as Fields) : {});
const list = (value: unknown): readonly Fields[] => (Array.isArray(value) ? value.map(object) : []);
const text = (value: unknown): string => (typeof value === "string" ? value : "");
const number = (value: unknown): number => (typeof value === "number" ? value : 0);

/** Converts an EDN value into a plain JavaScript value. */
function plain(value: Edn | null): unknown {
  switch (value?.kind) {
    case "string":
    case "boolean":
      return value.value;
    case "whole":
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
