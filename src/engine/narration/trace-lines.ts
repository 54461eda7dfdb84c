import type { MachineTypes, Micros, ProcessId } from "../../../models/kernel/index.ts";
import type { System } from "../simulator/system.ts";
import { EVENT_WORDS, noticeKindOf, type TraceEntry } from "../simulator/trace.ts";
import { isProcessExit, isProcessStart, narrateWorldEvent } from "./faults.ts";
import { type NarratedLine, type Narrator, WEIGHT } from "./narrator.ts";
import { PlainNarrator } from "./plain.ts";
import type { Redactor } from "./redactor.ts";
import { actorsOf, ColumnFormatter, timeText } from "./render.ts";
import { formatMicros, printable } from "./text.ts";

export interface LineFormat {
  /** Whether to write each event in full, as one line of JSON. The other format options then have no effect. */
  readonly json: boolean;
  /** Whether to include routine lines such as heartbeats. */
  readonly all: boolean;
  /** The maximum length of a line; 0 for no limit. */
  readonly width: number;
}

/**
 * Returns a function that describes each trace entry of a run. It describes the simulator's own entries itself, and
 * passes those of processes to the narrator.
 *
 * @param redactor removes secret values from every line
 */
export function narrationOf(
  narrator: Narrator<MachineTypes> = new PlainNarrator(),
  redactor?: Redactor,
): (entry: TraceEntry) => readonly NarratedLine[] {
  if (redactor !== undefined) {
    const narrate = narrationOf(narrator);
    return (entry) => narrate(entry).map((line) => redactor.line(line));
  }
  const describe = describeEntries(narrator);
  return (entry) => {
    const lines = describe(entry);
    // The first line of a step names its input.
    return entry.printed === undefined ? lines : lines.toSpliced(1, 0, ...outputLines(entry));
  };
}

function outputLines({ process, printed = [] }: TraceEntry): readonly NarratedLine[] {
  const line = { who: process!.id, weight: WEIGHT.change, about: [] };
  return printed.map((output) => ({ ...line, what: `prints ${output}`, output }));
}

function describeEntries(narrator: Narrator<MachineTypes>): (entry: TraceEntry) => readonly NarratedLine[] {
  const sentAt = new WeakMap<object, Micros>();
  const startedAt = new Map<ProcessId, Micros>();
  return (entry) => {
    if (isProcessStart(entry)) startedAt.set(entry.process!.id, entry.atUs);
    if (noticeKindOf(entry.what) === "stepResult") return narrator.tell(entry);
    const ofWorld = narrateWorldEvent(entry);
    if (ofWorld !== null && isProcessStart(entry)) return [ofWorld, ...(narrator.tellStart?.(entry) ?? [])];
    if (ofWorld !== null) return isProcessExit(entry) ? [ofWorld, ...narrator.tell(entry)] : [ofWorld];
    const { what, atUs } = entry;
    if (what.kind === "effect" && what.effect.kind === "send" && Object(what.effect.message) === what.effect.message)
      sentAt.set(what.effect.message as object, atUs);
    const lines = narrator.tell(entry);
    if (what.kind !== "step" || what.input.kind !== "receive" || lines[0]?.who !== what.input.from) return lines;
    // Point out a message that arrived late, because the delay is often the cause of the failure.
    const { from, message } = what.input;
    const sentUs = sentAt.get(message as object) ?? atUs;
    const remarks = [
      ...(atUs - sentUs < LATE_US ? [] : [`${formatMicros(atUs - sentUs)} earlier`]),
      ...(sentUs < (startedAt.get(from) ?? 0) ? [`before ${from} restarted`] : []),
    ];
    if (remarks.length === 0) return lines;
    return lines.with(0, { ...lines[0], what: `${lines[0].what} (sent ${remarks.join(", ")})` });
  };
}

/** The delivery time above which a trace marks a message as late. */
const LATE_US = 200_000;

export interface LineWriter {
  /** The number of lines so far. */
  readonly count: number;
  /** The number of routine lines, such as heartbeats, that were omitted. */
  readonly leftOut: number;
  take(entry: TraceEntry, lines: readonly NarratedLine[]): void;
  /** Flushes the last line, which may still be buffered. */
  end(): void;
}

/**
 * Writes the lines of a trace in a format.
 *
 * @param concealed a replacer for JSON.stringify that hides secrets
 * @param write is called with each line
 */
export function createLineWriter(
  format: LineFormat,
  concealed: System<MachineTypes>["concealed"],
  write: Write,
): LineWriter {
  return format.json ? jsonLines(concealed, write) : textLines(format, write);
}

type Write = (line: string) => void;

function jsonLines(concealed: System<MachineTypes>["concealed"], write: Write) {
  return {
    count: 0,
    leftOut: 0,
    take({ event, atUs, process, hash, what, text }: TraceEntry, lines: readonly NarratedLine[]): void {
      const data = what.kind === "words" ? EVENT_WORDS : what;
      const fields =
        what.kind === "step" ? what.input : what.kind === "effect" ? what.effect : { ...data, text: text().trim() };
      const place = { event, atUs, process: process?.id ?? null, hash: hash.toString(16).padStart(8, "0") };
      this.count++;
      const printed = lines.flatMap(({ output }) => output ?? []);
      const line = JSON.stringify({ ...place, ...fields, ...(printed.length === 0 ? {} : { printed }) }, concealed);
      // Escape again, because JSON.stringify leaves some characters that a terminal would interpret.
      write(printable(line));
    },
    end() {},
  };
}

/** Writes a trace as text. Folds consecutive identical lines into one, with a repeat count. */
function textLines({ all, width }: LineFormat, write: Write) {
  const columns = new ColumnFormatter(width);
  let last: { readonly line: NarratedLine; readonly atUs: number; times: number } | null = null;
  return {
    count: 0,
    leftOut: 0,
    take({ atUs }: TraceEntry, lines: readonly NarratedLine[]): void {
      for (const one of lines) {
        if (one.weight === WEIGHT.plumbing && !all) this.leftOut++;
        else if (last !== null && last.line.what === one.what && actorsOf(last.line) === actorsOf(one)) last.times++;
        else {
          this.end();
          last = { line: one, atUs, times: 1 };
        }
      }
    },
    end(): void {
      if (last === null) return;
      const { line, atUs, times } = last;
      last = null;
      this.count++;
      write(columns.line(timeText(atUs), line, times, line.output !== undefined));
    },
  };
}
