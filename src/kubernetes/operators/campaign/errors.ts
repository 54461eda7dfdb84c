/** Finds the errors and panics in an operator's output. */
import { truncate } from "../../../engine/narration/text.ts";
import { exitMessageOf } from "../../../programs/program-output.ts";
import { describeEntry, describePanic, findPanic, readOutput } from "../../../programs/sandbox/go/output/index.ts";

const LENGTH_MAX = 500;

export interface PrintedError {
  readonly text: string;
  /**
   * Whether the error may come from a reconcile. False for a log entry about something else, such as a watch or a
   * certificate.
   */
  readonly mayBeOfReconcile: boolean;
}

/**
 * Describes a Go panic, recovered or not, or an uncaught Node exception in the printed lines. Returns null if there is
 * none.
 */
export function panicIn(printed: readonly string[], hasExited: boolean): string | null {
  const panic = findPanic(printed);
  if (panic !== null) return describePanic(panic);
  return hasExited && printed.some((line) => line.startsWith("Uncaught ")) ? exitMessageOf(printed) : null;
}

export function errorsIn(printed: readonly string[]): readonly PrintedError[] {
  // Filter cheaply first: most lines are not errors, and parsing them all would take longer than the run.
  if (!printed.some((line) => /err|fail|fatal|panic|^[EF]\d{4} /i.test(line))) return [];
  return readOutput(printed).flatMap((item): PrintedError[] => {
    if (item.kind === "panic") return [{ text: describePanic(item.panic), mayBeOfReconcile: true }];
    if (item.kind === "text") {
      const text = truncate(item.lines[0]!.trim(), LENGTH_MAX);
      return /error|fail/i.test(text) && !text.startsWith("at ") ? [{ text, mayBeOfReconcile: true }] : [];
    }
    if (item.kind !== "log" || (item.entry.level !== "error" && item.entry.level !== "fatal")) return [];
    const { message, error } = item.entry;
    const text = truncate(error === null ? describeEntry(item.entry) : `${message}: ${error}`, LENGTH_MAX);
    return [{ text, mayBeOfReconcile: /reconcil|syncing/i.test(message) }];
  });
}

/** The last log entry or line; null if there is none. */
export function lastMessageIn(printed: readonly string[]): string | null {
  const item = readOutput(printed).at(-1);
  const text = item?.kind === "log" ? describeEntry(item.entry) : printed.at(-1);
  return text === undefined ? null : truncate(text.trim(), LENGTH_MAX);
}
