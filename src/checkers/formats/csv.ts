import { eventsOfRecord, recordFields } from "./call-records.ts";
import { TimestampReader } from "./clock.ts";
import type { Edn } from "./edn.ts";
import { type EventStream, historyError } from "./events.ts";
import { forEachLine } from "./text.ts";

/** What spreadsheets put between fields, with a field and what follows it. */
const SEPARATORS = {
  ",": /("(?:[^"]|"")*"|[^,]*)(,|$)/y,
  ";": /("(?:[^"]|"")*"|[^;]*)(;|$)/y,
  "\t": /("(?:[^"]|"")*"|[^\t]*)(\t|$)/y,
} as const;

type Separator = keyof typeof SEPARATORS;

/**
 * Reads a table with one call per line: see {@link eventsOfRecord}. The first line has the names of the fields. Whole
 * numbers are numbers, empty fields are nothing, and everything else is text. Between fields are commas, semicolons or tabs.
 */
export function* readCsv(text: string): EventStream {
  const clock = new TimestampReader();
  let names: readonly string[] | null = null;
  let separator: Separator = ",";
  let calls = 0;
  for (const { line, content } of forEachLine(text)) {
    if (names === null) {
      separator = separatorOf(content);
      names = cellsOf(content, separator);
      continue;
    }
    const cells = cellsOf(content, separator);
    // Tabs at the end of a line are white space, which is gone.
    while (separator === "\t" && cells.length < names.length) cells.push("");
    if (cells.every((cell) => cell === "")) continue;
    const fields = recordFields(Object.fromEntries(names.map((name, i) => [name, cells[i] ?? ""])));
    if (cells.length !== names.length)
      yield historyError(line, null, `expected ${names.length} fields, as in the first line, not ${cells.length}`);
    else yield* eventsOfRecord(fields!, { line, call: calls++, clock, ednOf });
  }
}

/** Whether a line has the names of the fields that a table of calls needs. */
export function isCsvHeader(line: string): boolean {
  const names = cellsOf(line, separatorOf(line));
  const fields = names.length < 4 ? null : recordFields(Object.fromEntries(names.map((name) => [name, ""])));
  return fields?.has("f") === true && fields.has("process");
}

/** The separator that a header has most of. */
function separatorOf(header: string): Separator {
  const count = (separator: Separator) => header.split(separator).length;
  const [first, ...others] = Object.keys(SEPARATORS) as Separator[];
  return others.reduce((best, other) => (count(other) > count(best) ? other : best), first!);
}

function cellsOf(line: string, separator: Separator): string[] {
  const cells: string[] = [];
  const field = SEPARATORS[separator];
  field.lastIndex = 0;
  for (let match = field.exec(line); match !== null; match = field.exec(line)) {
    const cell = match[1]!;
    cells.push(cell.startsWith('"') ? cell.slice(1, -1).replaceAll('""', '"') : cell.trim());
    if (match[2] === "") break;
  }
  return cells;
}

function ednOf(value: unknown, line: number): Edn {
  const text = String(value);
  if (text === "") return { line, kind: "nil" };
  return /^(0|-?[1-9]\d*)$/.test(text) ? { line, kind: "whole", text } : { line, kind: "string", value: text };
}
