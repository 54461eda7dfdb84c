/** Condenses the output of programs for reports, which have no room for all of it. */
import type { ProcessId } from "../../models/kernel/index.ts";
import type { Evidence } from "../engine/checkers/property.ts";
import { truncate, withoutColors } from "../engine/narration/text.ts";
import { describeItem, findPanic, readOutput } from "./sandbox/go/output/index.ts";
import { describePlace } from "./sandbox/go/output/stack.ts";

const FIRST_LINES = 6;
const LAST_LINES = 10;
const LINE_LENGTH_MAX = 300;

/** Matches uninformative lines: a stack frame, or the closing bracket of an object. */
const FILLER = /^\s+at \S|^[\s\]}),;^]*$/;

/** Keeps the first and the last output lines of all processes, without stack traces and repeated lines. */
export class OutputLog {
  readonly #lines: string[] = [];
  #leftOut = 0;

  add(host: ProcessId, printed: readonly string[]): void {
    for (const text of meaningfulLines(printed)) {
      const line = `${host} prints ${truncate(text, LINE_LENGTH_MAX)}`;
      if (this.#lines.includes(line) || this.#lines.push(line) <= FIRST_LINES + LAST_LINES) continue;
      this.#lines.splice(FIRST_LINES, 1);
      this.#leftOut++;
    }
  }

  get isEmpty(): boolean {
    return this.#lines.length === 0;
  }

  lines(): readonly string[] {
    if (this.isEmpty) return ["The program printed nothing."];
    return this.#leftOut === 0 ? this.#lines : this.#lines.toSpliced(FIRST_LINES, 0, `… ${this.#leftOut} more …`);
  }
}

/**
 * Returns the printed lines without colours, stack traces and closing brackets. Each log entry or panic of a Go program
 * becomes one line.
 */
export function meaningfulLines(printed: readonly string[]): readonly string[] {
  return readOutput(printed)
    .flatMap((item) => (item.kind === "assertion" ? [] : withoutColors(describeItem(item))))
    .flatMap((line) => (FILLER.test(line) ? [] : line.trim()));
}

/** Returns evidence that makes all Go panics at one line a single cause, whatever their messages. */
export function evidenceOfPanic(printed: readonly string[]): Evidence {
  const frames = findPanic(printed)?.frames ?? [];
  return frames.length === 0 ? {} : { cause: describePlace(frames) };
}

/** Returns the part of a program's last output that explains why it exited, starting at the error if there is one. */
export function exitMessageOf(printed: readonly string[]): string {
  const items = readOutput(printed);
  const crash = items.find((item) => item.kind === "panic" && !item.panic.isRecovered);
  if (crash !== undefined) return describeItem(crash);
  const lines = meaningfulLines(printed);
  const uncaught = lines.findIndex((line) => line.startsWith("Uncaught "));
  // A message that ends with a colon or a bracket goes on in the next lines.
  if (uncaught >= 0 && !/[:[{]$/.test(lines[uncaught]!)) return lines[uncaught]!;
  // A Go program logs why it gives up, and may log its shutdown afterwards.
  const logged = items.findLast((item) => item.kind === "log" && ["error", "fatal"].includes(item.entry.level));
  if (uncaught < 0 && logged !== undefined) return describeItem(logged);
  const from = uncaught >= 0 ? uncaught : lines.findIndex((line) => /error|exception|fatal|invalid|fail/i.test(line));
  return lines.slice(from >= 0 ? from : -3).join(" ");
}
