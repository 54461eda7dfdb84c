import { type CsvError, parse } from "csv-parse/sync";
import { eventsOfRecord, isRecordField, recordFields } from "./call-records.ts";
import type { Edn } from "./edn.ts";
import { ANY_LENGTH, checkEventLength } from "./event-length.ts";
import { type EventStream, historyError } from "./events.ts";
import { TimestampReader } from "./timestamps.ts";

/** The approximate number of characters to parse at a time, so that a reader can stop early and uses little memory. */
const PIECE_LENGTH = 65_536;

/**
 * Reads a CSV table with one call per record: see {@link eventsOfRecord}. The first line has the field names, separated
 * by commas, semicolons or tabs. Integers are read as numbers, empty fields as absent, and everything else as strings.
 */
export function* readCsv(text: string, lengthMax = ANY_LENGTH): EventStream {
  const clock = new TimestampReader();
  const header = /\S.*/.exec(text)?.[0] ?? "";
  checkEventLength(header.length, lengthMax);
  const delimiter = delimiterOf(header);
  let names: readonly string[] | null = null;
  let nextLine = 1;
  let calls = 0;
  for (const cells of recordsOf(text, delimiter, lengthMax)) {
    const line = nextLine;
    if (cells === null) return yield historyError(line, null, "expected a quotation mark at the end of a quoted field");
    nextLine += cells.join("").split("\n").length;
    if (cells.every((cell) => cell === "")) continue;
    // Ignore trailing empty cells in a tab-separated file, because editors drop and add tabs at the end of a line.
    while (delimiter === "\t" && cells.at(-1) === "") cells.pop();
    while (delimiter === "\t" && cells.length < (names?.length ?? 0)) cells.push("");
    if (names === null) {
      names = cells;
      const repeated = cells.find((name, i) => isRecordField(name) && cells.indexOf(name) < i);
      if (repeated !== undefined)
        return yield historyError(line, null, `expected each field once, not ${JSON.stringify(repeated)} again`);
    } else if (cells.length !== names.length)
      yield historyError(line, null, `expected ${names.length} fields, as in the first line, not ${cells.length}`);
    else {
      const fields = recordFields(Object.fromEntries(names.map((name, i) => [name, cells[i]])));
      yield* eventsOfRecord(fields!, { line, call: calls++, clock, ednOf });
    }
  }
}

/** Whether a line has the names of the fields that a table of calls needs. */
export function isCsvHeader(line: string): boolean {
  const [names] = recordsOf(line, delimiterOf(line));
  const fields = names && names.length >= 4 ? recordFields(Object.fromEntries(names.map((name) => [name, ""]))) : null;
  return fields?.has("f") === true && fields.has("process");
}

/** Returns the delimiter (comma, semicolon or tab) that occurs most often in a header line. */
function delimiterOf(header: string): string {
  const count = (delimiter: string) => header.split(delimiter).length;
  return [",", ";", "\t"].reduce((best, other) => (count(other) > count(best) ? other : best));
}

/**
 * Yields the CSV records of a text, including one for each empty line. For a record with invalid quoting, yields null
 * and stops.
 */
function* recordsOf(text: string, delimiter: string, lengthMax = ANY_LENGTH): Generator<string[] | null> {
  let from = 0;
  let length = PIECE_LENGTH;
  while (from < text.length) {
    const end = text.indexOf("\n", from + length) + 1 || text.length;
    checkEventLength(end - from - PIECE_LENGTH, lengthMax);
    const errors: CsvError[] = [];
    const records = parse(text.slice(from, end).replaceAll("\r\n", "\n"), {
      delimiter,
      record_delimiter: "\n",
      trim: true,
      relax_quotes: true,
      relax_column_count: true,
      skip_records_with_error: true,
      on_skip: (error) => void errors.push(error!),
    });
    const [error] = errors;
    // The chunk may end inside a quoted field. If so, retry with a longer chunk.
    if (error?.code === "CSV_QUOTE_NOT_CLOSED" && end < text.length) length = 2 * (end - from);
    else if (error !== undefined) return yield* [...records.slice(0, Number(error["records"])), null];
    else {
      yield* records;
      from = end;
      length = PIECE_LENGTH;
    }
  }
}

function ednOf(value: unknown, line: number): Edn {
  const text = String(value);
  if (text === "") return { line, kind: "nil" };
  return /^(0|-?[1-9]\d*)$/.test(text) ? { line, kind: "whole", text } : { line, kind: "string", value: text };
}
