import type { SequentialModel } from "../history.ts";

/** The operations of a transaction, in order. Values are in their printed form, and null means no value. */
export type TransactionOp = readonly {
  readonly kind: "read" | "write" | "append";
  readonly key: string;
  /** The value written or read; undefined: the answer is unknown. */
  readonly value: string | null | undefined;
}[];

/**
 * Returns the model of a store whose transactions take effect atomically, which checks strict serializability. A list
 * is stored in its printed form, such as `[1 2]`.
 *
 * @param initial the initial value of every key
 * @param separator the text between the elements of a printed list
 */
export function transactionModel(
  initial: string | null,
  separator: string,
): SequentialModel<ReadonlyMap<string, string>, TransactionOp> {
  return {
    name: "txn",
    initial: new Map(),
    step(state, operations) {
      let after = state;
      for (const { kind, key, value } of operations) {
        const held = after.has(key) ? (after.get(key) ?? null) : initial;
        if (kind === "read") {
          if (value !== undefined && value !== held) return undefined;
        } else after = new Map(after).set(key, kind === "write" ? value! : appended(held, value!, separator));
      }
      return after;
    },
    identity: (state) => JSON.stringify([...state].sort(([a], [b]) => (a < b ? -1 : 1))),
    effect(operations) {
      if (operations.every(({ kind }) => kind === "read")) return "reads";
      return operations.every(({ kind, value }) => kind !== "read" || value === undefined) ? "total" : "other";
    },
    opIdentity: (operations) =>
      JSON.stringify(operations.map(({ kind, key, value }) => [kind, key, value ?? `${value}`, value === null])),
    describe: (operations) =>
      operations
        .map(({ kind, key, value }) =>
          kind === "read" ? `${key} = ${value === undefined ? "?" : (value ?? "nil")}` : `${kind}(${key}, ${value})`,
        )
        .join(", "),
    describeState: (state) => `{${[...state].map(([key, value]) => `${key}: ${value}`).join(", ")}}`,
  };
}

/** Appends an element to a list in printed form, such as `[1 2]`. A null list is empty. */
function appended(list: string | null, element: string, separator: string): string {
  return list === null ? `[${element}]` : `${list.slice(0, -1)}${separator}${element}]`;
}
