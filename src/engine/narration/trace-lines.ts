import type { MachineTypes, Micros } from "../../../models/kernel/index.ts";
import type { System } from "../simulator/system.ts";
import type { TraceEntry } from "../simulator/trace.ts";
import { isProcessExit, isProcessStart, narrateWorldEvent } from "./faults.ts";
import { type NarratedLine, type Narrator, WEIGHT } from "./narrator.ts";
import { PlainNarrator } from "./plain.ts";
import type { Redactor } from "./redactor.ts";
import { actorsOf, ColumnFormatter, timeText } from "./render.ts";
import { formatMicros, printable } from "./text.ts";

export interface LineFormat {
  /** One whole event per line, as JSON. The other fields then have no effect. */
  readonly json: boolean;
  /** Include heartbeats and the like. */
  readonly all: boolean;
  /** The maximum length of a line; 0 for no limit. */
  readonly width: number;
}

/**
 * Describes the entries of a run: those of the simulator in its own words, those of processes in the narrator's.
 *
 * @param redactor the secret values that no line may have
 */
export function narrationOf(
  narrator: Narrator<MachineTypes> = new PlainNarrator(),
  redactor?: Redactor,
): (entry: TraceEntry) => readonly NarratedLine[] {
  if (redactor !== undefined && !redactor.isEmpty) {
    const narrate = narrationOf(narrator);
    return (entry) => narrate(entry).map((line) => redactor.line(line));
  }
  const sentAt = new WeakMap<object, Micros>();
  return (entry) => {
    const ofWorld = narrateWorldEvent(entry);
    if (ofWorld !== null && isProcessStart(entry)) return [ofWorld, ...(narrator.tellStart?.(entry) ?? [])];
    if (ofWorld !== null) return isProcessExit(entry) ? [ofWorld, ...narrator.tell(entry)] : [ofWorld];
    const { what, atUs } = entry;
    if (what.kind === "effect" && what.effect.kind === "send") sentAt.set(what.effect.message as object, atUs);
    const lines = narrator.tell(entry);
    if (what.kind !== "step" || what.input.kind !== "receive" || lines[0]?.who !== what.input.from) return lines;
    // A late message is often what went wrong.
    const took = atUs - (sentAt.get(what.input.message as object) ?? atUs);
    return took < LATE_US
      ? lines
      : [{ ...lines[0], what: `${lines[0].what} (sent ${formatMicros(took)} earlier)` }, ...lines.slice(1)];
  };
}

/** A message that takes longer than this is late. */
const LATE_US = 200_000;

export interface LineWriter {
  /** The number of lines so far. */
  readonly count: number;
  /** The number of lines that were not written because they are plumbing. */
  readonly leftOut: number;
  take(entry: TraceEntry, lines: readonly NarratedLine[]): void;
  /** Writes the last line. */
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
  return format.json ? new JsonLines(concealed, write) : new TextLines(format, write);
}

type Write = (line: string) => void;

class JsonLines implements LineWriter {
  count = 0;
  readonly leftOut = 0;
  readonly #concealed: System<MachineTypes>["concealed"];
  readonly #write: Write;

  constructor(concealed: System<MachineTypes>["concealed"], write: Write) {
    this.#concealed = concealed;
    this.#write = write;
  }

  take({ event, atUs, process, hash, what, text }: TraceEntry, lines: readonly NarratedLine[]): void {
    const fields =
      what.kind === "step" ? what.input : what.kind === "effect" ? what.effect : { ...what, text: text().trim() };
    const place = { event, atUs, process: process?.id ?? null, hash: hash.toString(16).padStart(8, "0") };
    this.count++;
    const printed = lines.flatMap(({ output }) => output ?? []);
    const line = JSON.stringify({ ...place, ...fields, ...(printed.length === 0 ? {} : { printed }) }, this.#concealed);
    // JSON.stringify leaves some of the characters that a terminal obeys.
    this.#write(printable(line));
  }

  end(): void {}
}

/** Joins equal lines in a row into one, with their number. */
class TextLines implements LineWriter {
  count = 0;
  leftOut = 0;
  readonly #format: LineFormat;
  readonly #write: Write;
  readonly #columns: ColumnFormatter;
  #last: { readonly line: NarratedLine; readonly atUs: number; times: number } | null = null;

  constructor(format: LineFormat, write: Write) {
    this.#format = format;
    this.#write = write;
    this.#columns = new ColumnFormatter(format.width);
  }

  take({ atUs }: TraceEntry, lines: readonly NarratedLine[]): void {
    for (const one of lines) {
      if (one.weight === WEIGHT.plumbing && !this.#format.all) {
        this.leftOut++;
        continue;
      }
      const last = this.#last;
      if (last !== null && last.line.what === one.what && actorsOf(last.line) === actorsOf(one)) last.times++;
      else {
        this.end();
        this.#last = { line: one, atUs, times: 1 };
      }
    }
  }

  end(): void {
    if (this.#last === null) return;
    const { line, atUs, times } = this.#last;
    this.#last = null;
    this.count++;
    this.#write(this.#columns.line(timeText(atUs), line, times, line.output !== undefined));
  }
}
