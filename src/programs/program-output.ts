/** What programs print, for reports that have no room for all of it. */
import type { ProcessId } from "../../models/kernel/index.ts";
import { truncate, withoutColors } from "../engine/narration/text.ts";
import { describeItem, readOutput } from "./sandbox/go/output/index.ts";

const FIRST_LINES = 6;
const LAST_LINES = 10;
const LINE_LENGTH_MAX = 300;

/** A frame of a stack, or the bracket that ends an object. */
const FILLER = /^\s+at \S|^[\s\]}),;^]*$/;

/** The first and the last lines of all processes, without stacks and repeats. */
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

/** Without colours, stacks and closing brackets. The log entries and panics of Go programs have one line each. */
export function meaningfulLines(printed: readonly string[]): readonly string[] {
  return readOutput(printed)
    .flatMap((item) => (item.kind === "assertion" ? [] : withoutColors(describeItem(item))))
    .flatMap((line) => (FILLER.test(line) ? [] : line.trim()));
}

/** The part of a program's last lines that says why it ended: from the error on, if one is named. */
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
