import type { SequentialModel } from "../history.ts";
import { type CasRegisterOp, casRegisterModel, describeValue, identityOfAnswer } from "./register.ts";

/**
 * An operation on one of many registers. Values are the printed form of any data, such as `3` or `"x"`. Null means no
 * value, and writing null deletes the value.
 */
export type MultiRegisterOp = (CasRegisterOp | { readonly kind: "append"; readonly value: string }) & {
  /** The operation's name in the history, such as `put`. */
  readonly name: string;
  /** The key of the register, or null if the history has no keys. */
  readonly key: string | null;
};

/** The value of a lock that somebody holds. */
export const LOCK_HELD = "held";

/** Independent registers, one for each key. Each is checked alone, so a state is the value of one register. */
export const multiRegisterModel: SequentialModel<string | null, MultiRegisterOp> = {
  name: "cells",
  initial: null,
  step: (state, op) => (op.kind === "append" ? appended(state, op.value) : casRegisterModel.step(state, op)),
  identity: casRegisterModel.identity,
  partition: ({ key }) => key,
  effect: (op) => (op.kind === "append" ? "total" : casRegisterModel.effect!(op)),
  needs: (op) => (op.kind === "append" ? undefined : casRegisterModel.needs!(op)),
  mayMake(op, state) {
    if (op.kind !== "append") return casRegisterModel.mayMake!(op, state);
    return state?.endsWith(op.value.slice(1)) === true;
  },
  opIdentity: (op) => (op.kind === "append" ? `a${identityOfAnswer(op.value)}` : casRegisterModel.opIdentity!(op)),
  describe(op) {
    const { name } = op;
    const call = (...args: readonly (string | null)[]) =>
      `${name}(${[...(op.key === null ? [] : [nameOfKey(op.key)]), ...args.map(describeValue)].join(", ")})`;
    switch (op.kind) {
      case "read":
        return `${call()} = ${op.value === undefined ? "?" : describeValue(op.value)}`;
      case "cas":
        if (op.from === LOCK_HELD || op.to === LOCK_HELD) return op.ok === undefined ? `${call()} = ?` : call();
        return `${call(op.from, op.to)} = ${op.ok === undefined ? "?" : op.ok ? "ok" : "failed"}`;
      default:
        return name.startsWith("del") ? call() : call(op.value);
    }
  },
  describeState: describeValue,
};

/**
 * Appends one printed (quoted) string to another, and returns the printed result. A state that is not a string is
 * treated as the string of its printed form.
 */
function appended(state: string | null, more: string): string {
  if (state === null) return more;
  const held = state.startsWith('"') ? state : JSON.stringify(state);
  return held.slice(0, -1) + more.slice(1);
}

/** Returns a printed key as plain text, without its quotes if it is a string. */
export function nameOfKey(key: string): string {
  return key.startsWith('"') ? (JSON.parse(key) as string) : key;
}
