import { CallerNames } from "../history.ts";
import type { Notation } from "./edn.ts";
import {
  type EventStream,
  formatName,
  type HistoryError,
  type HistoryEvent,
  historyError,
  isHistoryError,
} from "./events.ts";

/** A recorded call: its two events, and their positions in the history. */
export interface RecordedCall {
  /**
   * The process name, with one apostrophe appended for each of its other open calls. A client may continue after an
   * unanswered call, so it can have several.
   */
  readonly process: string;
  /** The number of calls that were invoked before this one. */
  readonly number: number;
  readonly invocation: HistoryEvent;
  /** The event that completes the call. Its type is `ok`, `fail` or `info`. */
  readonly completion: HistoryEvent;
  readonly invokedAt: number;
  /** The position of the completion in the history, or Infinity if the outcome is unknown. */
  readonly returnedAt: number;
}

/**
 * The result of pairing the events of a history into calls: the numbers of calls, the line numbers of the events, and
 * the errors.
 */
export interface CallCounts {
  /** The line number of each event, indexed by the event's position in the history. */
  readonly lines: readonly number[];
  readonly operations: number;
  readonly failed: number;
  /** How many calls have an unknown outcome. */
  readonly unanswered: number;
  /** The lines of invocations to which the file has no answer at all. */
  readonly open: readonly number[];
  /** The errors in individual lines or, if there are none, the errors from pairing invocations with completions. */
  readonly flaws: readonly HistoryError[];
}

type OpenCall = Omit<RecordedCall, "completion" | "returnedAt">;

/**
 * Pairs invocations with their completions, and visits the calls in order of completion. Calls that never complete come
 * last, with an unknown outcome.
 */
export function joinCalls(events: EventStream, notation: Notation, visit: (call: RecordedCall) => void): CallCounts {
  const name = (text: string) => formatName(text, notation);
  const lines: number[] = [];
  const callErrors: HistoryError[] = [];
  const lineErrors: HistoryError[] = [];
  const open = new Map<string | number, OpenCall>();
  const names = new CallerNames((process, index) => process + "'".repeat(index));
  let operations = 0;
  let failed = 0;
  let unanswered = 0;
  for (const event of events) {
    if (isHistoryError(event)) {
      lineErrors.push(event);
      continue;
    }
    const { line, process, type } = event;
    const position = lines.length;
    lines.push(line);
    const id = event.call ?? process;
    const call = open.get(id);
    if (type === "invoke") {
      if (call !== undefined) {
        const { f, line: since } = call.invocation;
        const message = `expected a process without an open call, not ${process}, whose ${f} of line ${since} is not answered yet`;
        callErrors.push(historyError(line, "process", message));
      }
      open.set(id, { process: names.take(process), number: operations++, invocation: event, invokedAt: position });
      continue;
    }
    if (call === undefined) {
      const message = `expected ${name("invoke")} first, not ${name(type)}: process ${process} has no open call`;
      callErrors.push(historyError(line, "type", message));
      continue;
    }
    open.delete(id);
    const { f, line: since } = call.invocation;
    if (event.f !== f)
      callErrors.push(
        historyError(line, "f", `expected ${name(f)}, as in its call on line ${since}, not ${name(event.f)}`),
      );
    if (type === "info") unanswered++;
    else names.give(process, call.process);
    if (type === "fail") failed++;
    visit({
      process: call.process,
      number: call.number,
      invocation: call.invocation,
      completion: event,
      invokedAt: call.invokedAt,
      returnedAt: type === "info" ? Number.POSITIVE_INFINITY : position,
    });
  }
  const left = [...open.values()];
  for (const call of left) {
    const completion: HistoryEvent = { ...call.invocation, type: "info", value: null, hasReason: false };
    visit({ ...call, completion, returnedAt: Number.POSITIVE_INFINITY });
  }
  unanswered += left.length;
  return {
    lines,
    operations,
    failed,
    unanswered,
    open: left.map(({ invocation }) => invocation.line),
    flaws: lineErrors.length > 0 ? lineErrors : callErrors,
  };
}
