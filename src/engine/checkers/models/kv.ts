import { lowerBound } from "../../../../models/kernel/ordered-map.ts";
import type { SequentialModel } from "../history.ts";

/** An operation of a key-value store. */
export type KvOp =
  /** A read of a key. `value` is the result, or `undefined` if the result is unknown. */
  | { readonly kind: "get"; readonly key: string; readonly value: string | undefined }
  | { readonly kind: "put" | "append"; readonly key: string; readonly value: string };

/**
 * The state of the key-value model: a linked list of the keys with non-empty values, sorted by key. It usually has only
 * one entry.
 */
export type KvState = { readonly key: string; readonly value: string; readonly rest: KvState } | null;

/** A store of strings. A missing key has the empty string. Keys do not affect each other. */
export const kvModel: SequentialModel<KvState, KvOp> = {
  name: "kv",
  initial: null,
  step(state, op) {
    const held = heldBy(state, op.key);
    if (op.kind === "get") return op.value === undefined || op.value === held ? state : undefined;
    const value = op.kind === "put" ? op.value : held + op.value;
    return value === held ? state : withValue(state, op.key, value);
  },
  identity(state) {
    let identity = "";
    for (let entry = state; entry !== null; entry = entry.rest)
      identity += `${entry.key.length}:${entry.value.length}:${entry.key}${entry.value}`;
    return identity;
  },
  partition: (op) => op.key,
  effect(op) {
    if (op.kind === "put") return "overwrites";
    return op.kind === "get" || op.value === "" ? "reads" : "total";
  },
  needs: (op) => (op.kind === "get" && op.value !== undefined ? withValue(null, op.key, op.value) : undefined),
  mayMake(op, state) {
    const held = heldBy(state, op.key);
    return op.kind === "put" ? op.value === held : op.kind === "append" && held.endsWith(op.value);
  },
  mergeStates,
  opIdentity: (op) => `${op.kind}${op.key.length}${op.value === undefined ? "?" : ":"}${op.key}${op.value ?? ""}`,
  describe: (op) =>
    op.kind === "get" ? `get(${op.key}) = ${describe(op.value)}` : `${op.kind}(${op.key}, ${describe(op.value)})`,
  describeState(state) {
    const entries: string[] = [];
    for (let entry = state; entry !== null; entry = entry.rest) entries.push(`${entry.key}: ${describe(entry.value)}`);
    return `{${entries.join(", ")}}`;
  },
};

/**
 * Returns a function that merges all unobservable values into one. A value is unobservable if it is not a prefix of any
 * get's result: no get is then possible until the next put, so all such values are equivalent.
 */
function mergeStates(ops: readonly KvOp[]): { merge(state: KvState): KvState } {
  const answers = ops.flatMap(({ kind, value }) => (kind === "get" ? (value ?? []) : [])).sort();
  const isRead = (prefix: string) => answers[lowerBound(answers, prefix)]?.startsWith(prefix) === true;
  let unread = "?";
  while (isRead(unread)) unread += unread;
  const merge = (state: KvState): KvState =>
    state && { key: state.key, value: isRead(state.value) ? state.value : unread, rest: merge(state.rest) };
  return { merge };
}

function heldBy(state: KvState, key: string): string {
  for (let entry = state; entry !== null; entry = entry.rest) if (entry.key === key) return entry.value;
  return "";
}

/** The state after a key gets this value. */
function withValue(state: KvState, key: string, value: string): KvState {
  if (state !== null && state.key < key)
    return { key: state.key, value: state.value, rest: withValue(state.rest, key, value) };
  const rest = state?.key === key ? state.rest : state;
  return value === "" ? rest : { key, value, rest };
}

function describe(value: string | undefined): string {
  return value === undefined ? "?" : JSON.stringify(value);
}
