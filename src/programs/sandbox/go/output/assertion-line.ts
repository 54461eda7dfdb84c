/**
 * Parses the output that Antithesis' SDK writes to the file named by `ANTITHESIS_SDK_LOCAL_OUTPUT`: one JSON object per
 * line.
 */
import { isObject } from "../../../../../models/kernel/index.ts";
import { jsonObject } from "./log-line.ts";

/** An assertion that was evaluated. Each start of a process reports only its first success and its first failure. */
export interface AssertionHit {
  /** `always` must never be false, and `sometimes` must be true once. `Unreachable` is an `always` that is false. */
  readonly kind: "always" | "sometimes";
  readonly message: string;
  readonly condition: boolean;
  readonly file: string;
  readonly line: number;
  readonly details: unknown;
}

const ASSERTION = '{"antithesis_assert":';

/**
 * Returns whether Antithesis' SDK printed the line: an assertion, the SDK's version, or guidance for Antithesis'
 * search.
 */
export function isSdkLine(line: string): boolean {
  return line.startsWith('{"antithesis_');
}

/**
 * Parses an evaluated assertion from a line of Antithesis' SDK. Returns null if the line has no assertion, or only
 * declares one.
 */
export function parseAssertionLine(line: string): AssertionHit | null {
  // The program may have printed the beginning of a line of its own.
  const start = line.indexOf(ASSERTION);
  const found = start < 0 ? null : jsonObject(line.slice(start))?.["antithesis_assert"];
  if (!isObject(found) || found["hit"] !== true) return null;
  const { assert_type: type, must_hit: mustHit, message, condition, location, details = null } = found;
  const { file = "", begin_line: beginLine = 0 } = isObject(location) ? location : {};
  return {
    kind: type === "always" || (type === "reachability" && mustHit !== true) ? "always" : "sometimes",
    message: String(message),
    condition: condition === true,
    file: String(file),
    line: Number(beginLine),
    details,
  };
}
