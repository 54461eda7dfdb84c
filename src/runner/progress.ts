import { performance } from "node:perf_hooks";
import process from "node:process";
import { type BatchCollector, endedRunCount } from "../engine/harness/campaign/campaign.ts";
import { formatCount, pluralize } from "../engine/narration/numbers.ts";
import { printable, truncate } from "../engine/narration/text.ts";
import { formatSeconds, shortNumber } from "../engine/reporters/format.ts";
import { SILENCE_SECONDS, setStatus } from "../os/heartbeat.ts";
import { logSilenceMs } from "../os/heartbeat-thread.mjs";

export interface ProgressState {
  readonly done: number;
  /** The planned number of runs; null if only time limits them. */
  readonly total: number | null;
  readonly events: number;
  readonly virtualSeconds: number;
  readonly violations: number;
  readonly undecided?: number;
  readonly faults: number;
}

export function progressOf(
  { sums, violationCount, unknown, faults }: BatchCollector,
  total: number | null,
): ProgressState {
  const figures = { events: sums.events, virtualSeconds: sums.virtualUs / 1e6, violations: violationCount };
  return {
    done: endedRunCount({ sums, faults }),
    total,
    ...figures,
    undecided: unknown.length,
    faults: faults.length,
  };
}

/** Returns the seconds that have elapsed since `started`, a value of `performance.now()`. */
export function secondsSince(started: number): number {
  return (performance.now() - started) / 1000;
}

const LINE_LENGTH_MAX = 2000;
const REDRAW_SECONDS = 0.1;

/** The number of runs from which the remaining time is estimated. */
const ESTIMATE_RUNS_MIN = 3;

/**
 * Shows progress on standard error: a terminal gets one line that is redrawn, a log new lines ever more rarely. In a
 * command, the heartbeat writes the lines of a log, and repeats the last state while there is no new one.
 */
export class Progress {
  readonly #stream = process.stderr;
  readonly #secondsMax: number;
  readonly #createdAt = performance.now();
  #label = "";
  #started = performance.now();
  #shownAt = performance.now();
  #drawn = false;
  /** The first state of the current work. The runs up to it also paid for loading and compiling, so estimates omit them. */
  #first: { readonly done: number; readonly at: number } | null = null;

  /** @param secondsMax the time limit of a campaign */
  constructor(secondsMax = Number.POSITIVE_INFINITY) {
    this.#secondsMax = secondsMax;
  }

  /** Starts showing progress for a new piece of work, and resets the clock for its remaining time. */
  begin(label: string): void {
    this.#label = label;
    this.#started = performance.now();
    this.#shownAt = this.#started;
    this.#first = null;
    setStatus(printable(label));
    if (this.#stream.isTTY) this.#draw(`${printable(label)} ...`);
  }

  /** Shows the state, unless it was shown a moment ago. */
  update(state: ProgressState | string): void {
    const text = printable(`${this.#label}: ${typeof state === "string" ? state : this.#describe(state)}`);
    const hasHeartbeat = setStatus(text);
    const { isTTY } = this.#stream;
    const logSeconds = logSilenceMs(SILENCE_SECONDS * 1000, this.#shownAt - this.#createdAt) / 1000;
    if ((hasHeartbeat && !isTTY) || secondsSince(this.#shownAt) < (isTTY ? REDRAW_SECONDS : logSeconds)) return;
    this.#shownAt = performance.now();
    if (this.#stream.isTTY) this.#draw(text);
    else this.#stream.write(`${text}\n`);
  }

  /** Prints a line that stays on the screen. The text is sanitized and truncated, because it may quote users' input. */
  say(text: string): void {
    this.clear();
    this.#stream.write(`${truncate(printable(text), LINE_LENGTH_MAX)}\n`);
  }

  /** Erases the progress line from the terminal. */
  clear(): void {
    if (!this.#drawn) return;
    this.#stream.write("\r\u001b[2K");
    this.#drawn = false;
  }

  #describe(state: ProgressState): string {
    const { done, total } = state;
    this.#first ??= { done, at: performance.now() };
    const seconds = secondsSince(this.#started);
    const measured = done - this.#first.done;
    const limit = Math.max(0, this.#secondsMax - seconds);
    if (total === null) return describe(state, seconds, limit);
    if (measured < ESTIMATE_RUNS_MIN) return describe(state, seconds, Number.POSITIVE_INFINITY);
    return describe(state, seconds, Math.min(limit, (secondsSince(this.#first.at) / measured) * (total - done)));
  }

  #draw(text: string): void {
    const width = this.#stream.columns || 80;
    this.#stream.write(`\r\u001b[2K${text.length < width ? text : text.slice(0, width - 1)}`);
    this.#drawn = true;
  }
}

/** @param left the remaining seconds; infinite if they are not known */
function describe(state: ProgressState, seconds: number, left: number): string {
  const { done, total, events, virtualSeconds, violations, undecided = 0, faults } = state;
  const perSecond = (number: number) => shortNumber(number / Math.max(seconds, 0.001));
  // The most important figures come first, because a narrow terminal cuts off the end.
  const standing = [
    total === null ? pluralize(done, "run") : `${formatCount(done)}/${formatCount(total)} runs`,
    pluralize(violations, "violation"),
    ...(undecided > 0 ? [`${formatCount(undecided)} undecided`] : []),
    ...(faults > 0 ? [pluralize(faults, "error")] : []),
    ...(Number.isFinite(left) ? [`${formatSeconds(left)} left`] : []),
  ];
  const speed = [
    `${perSecond(done)} runs/s`,
    `${perSecond(events)} events/s`,
    `${(virtualSeconds / 3600).toFixed(1)} virtual h`,
  ];
  return `${standing.join(", ")}; ${speed.join(", ")}`;
}
