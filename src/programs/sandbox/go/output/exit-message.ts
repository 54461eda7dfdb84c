import { withoutColors } from "../../../../engine/narration/text.ts";
import { describeItem } from "./describe.ts";
import { readOutput } from "./read.ts";

/** Matches uninformative lines: a stack frame, or the closing bracket of an object. */
const FILLER = /^\s+at \S|^[\s\]}),;^]*$/;

/**
 * Returns the printed lines without colours, stack traces and closing brackets. Each log entry or panic of a Go program
 * becomes one line.
 */
export function meaningfulLines(printed: readonly string[]): readonly string[] {
  return readOutput(printed)
    .flatMap((item) => (item.kind === "assertion" ? [] : withoutColors(describeItem(item))))
    .flatMap((line) => (FILLER.test(line) ? [] : line.trim()));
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
