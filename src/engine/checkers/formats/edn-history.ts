import { truncate } from "../../narration/text.ts";
import { type Edn, EdnReader, EdnSyntaxError, printEdn } from "./edn.ts";
import { ANY_LENGTH } from "./event-length.ts";
import {
  decodeEvent,
  type EventFields,
  type EventStream,
  type HistoryError,
  historyError,
  IndexOrderCheck,
  isHistoryError,
  TRUNCATED_LINE,
  type WarningSink,
} from "./events.ts";
import { mixedFormatError } from "./lines.ts";
import { unterminatedLine } from "./text.ts";
import { TimestampReader } from "./timestamps.ts";

const EXAMPLE = "{:process 0, :type :invoke, :f :read, :value nil}";
const FIELD_NAMES = ["type", "f", "value", "process", "time", "index", "key", "error"] as const;

/**
 * Reads a history in EDN. Each event is a map with `:process`, `:type` and `:f`, and with `:key`, `:value` and `:error`
 * if the operation has them. An `:index` must increase. Without one, `:time` decides the order. Other fields are
 * ignored, and so are the maps of the nemesis.
 *
 * Usually each map has a line of its own, but any layout will do, even one vector or list around all maps. A map may
 * have the tag `jepsen.history.Op`.
 */
export function* readEdnHistory(text: string, warn: WarningSink, lengthMax = ANY_LENGTH): EventStream {
  const indexes = new IndexOrderCheck();
  const clock = new TimestampReader();
  const reader = new EdnReader(text, { flat: true, lengthMax });
  const cutLine = unterminatedLine(text);
  let lines: readonly string[] | null = null;
  const lineText = (line: number) => {
    lines ??= text.split("\n");
    return lines[line - 1] ?? "";
  };
  for (;;) {
    let form: Edn | null;
    try {
      form = reader.next();
    } catch (error) {
      if (!(error instanceof EdnSyntaxError)) throw error;
      const { line, message } = error;
      if (line === cutLine && reader.rest() === "") warn(line, TRUNCATED_LINE);
      // Ignore syntax errors in the lines of the nemesis, because old versions of Clojure print objects in a form that
      // cannot be parsed.
      else if (!/:process\s+:nemesis\b/.test(lineText(line)))
        yield { line, field: null, message: mixedFormatError(lineText(line), "edn") ?? message };
      reader.skipToNextMap();
      continue;
    }
    if (form === null) return;
    const map = form.kind === "tagged" && form.tag === "jepsen.history.Op" ? form.value : form;
    if (map.kind === "map" && map.entries.some(([key]) => key.kind === "keyword")) yield* readMap(map, indexes, clock);
    else {
      const other = mixedFormatError(lineText(form.line), "edn");
      const message = other ?? `expected a map such as ${EXAMPLE}, not ${truncate(printEdn(form), 40)}`;
      yield { line: form.line, field: null, message };
      // Report one error for a line that is not a map, instead of one for each form on it.
      if (form.kind !== "map" && form.kind !== "tagged") reader.skipToNextMap();
    }
  }
}

function readMap(
  { line, entries }: Edn & { readonly kind: "map" },
  indexes: IndexOrderCheck,
  clock: TimestampReader,
): EventStream {
  const fields: EventFields = {
    index: null,
    time: null,
    process: null,
    type: null,
    f: null,
    key: null,
    value: null,
    error: null,
  };
  const repeats: HistoryError[] = [];
  for (const [key, value] of entries) {
    // Comparing with each name is faster than using a new string as the name of a property.
    const name = key.kind === "keyword" ? FIELD_NAMES.find((known) => known === key.name) : undefined;
    if (name === undefined) continue;
    if (fields[name] !== null) repeats.push(historyError(line, name, "expected it once in this map, not again"));
    fields[name] = value;
  }
  if (fields.process?.kind === "keyword" && fields.process.name === "nemesis") return [];
  const decoded = decodeEvent(fields, line, "edn", indexes, clock);
  return repeats.length === 0 ? decoded : [...repeats, ...decoded.filter(isHistoryError)];
}
