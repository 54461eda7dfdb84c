/** Formats a Go program's output for people to read, with the most important part first. */
import type { AssertionHit } from "./assertion-line.ts";
import { type LogEntry, textOfValue } from "./log-line.ts";
import type { GoPanic, OutputItem } from "./read.ts";
import { describePlace } from "./stack.ts";

/**
 * The log fields that are not shown: stack traces, and the fields that controller-runtime adds to every line, other
 * than `controller`, `namespace` and `name`.
 */
const HIDDEN_FIELDS = ["stacktrace", "errorVerbose", "reconcileID", "controllerGroup", "controllerKind"];
const LAST_FIELDS = ["logger", "caller", "source"];

/** Formats a log entry, panic, assertion or plain text as a single line. */
export function describeItem(item: OutputItem): string {
  if (item.kind === "log") return describeEntry(item.entry);
  if (item.kind === "panic") return describePanic(item.panic);
  return item.kind === "assertion" && item.hit !== null ? describeHit(item.hit) : item.lines[0]!;
}

/** Formats a log entry as `ERROR message: error (key=value key=value)`. The level is omitted if it is `info`. */
export function describeEntry({ level, message, error, fields }: LogEntry): string {
  // controller-runtime also repeats the namespace and the name under the object's kind.
  const keys = Object.keys(fields).filter((key) => !HIDDEN_FIELDS.includes(key) && key !== fields["controllerKind"]);
  const pairs = keys
    .sort((a, b) => LAST_FIELDS.indexOf(a) - LAST_FIELDS.indexOf(b))
    .map((key) => `${key}=${describeValue(fields[key])}`);
  return [
    level === "info" ? "" : `${level.toUpperCase()} `,
    message,
    error === null ? "" : `: ${error}`,
    pairs.length === 0 ? "" : ` (${pairs.join(" ")})`,
  ].join("");
}

/** Formats a panic as one line, such as `panic: assignment to entry in nil map, at example.com/app/main.go:12`. */
export function describePanic({ message, frames, isRecovered }: GoPanic): string {
  return `${isRecovered ? "recovered " : ""}${message}${frames.length === 0 ? "" : `, at ${describePlace(frames)}`}`;
}

/**
 * Formats an evaluated assertion as one line, such as `assertion "the balance is not negative" fails at
 * example.com/app/main.go:12: {"balance":-1}`.
 */
export function describeHit({ kind, message, condition, file, line, details }: AssertionHit): string {
  const outcome = condition ? "holds" : kind === "always" ? "fails" : "does not hold yet";
  return `assertion "${message}" ${outcome} at ${file}:${line}${details === null ? "" : `: ${JSON.stringify(details)}`}`;
}

function describeValue(value: unknown): string {
  const needsQuotes = typeof value === "string" && /^$|\s/.test(value) && !/^[[{].*[\]}]$/.test(value);
  return needsQuotes ? JSON.stringify(value) : textOfValue(value);
}
