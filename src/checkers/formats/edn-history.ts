import { type Edn, EdnReader, EdnSyntaxError, printEdn } from "./edn.ts";
import {
  type EventStream,
  eventTypeHint,
  formatValue,
  type HistoryError,
  type HistoryEvent,
  historyError,
  IndexOrderCheck,
  isEventType,
  isTransaction,
  processNameOf,
  TRUNCATED_LINE,
  truncateTo,
  type WarningSink,
} from "./events.ts";
import { mixedFormatError } from "./lines.ts";
import { unterminatedLine } from "./text.ts";

type EdnMap = Edn & { readonly kind: "map" };

const EXAMPLE = "{:process 0, :type :invoke, :f :read, :value nil}";

/**
 * Reads a history in EDN. Each event is a map with `:process`, `:type` and `:f`, and with `:key`, `:value` and `:error`
 * if the operation has them. An `:index` must increase. Other fields, such as Jepsen's `:time`, are ignored, and so are
 * the maps of the nemesis.
 *
 * Usually each map has a line of its own, but any layout will do, even one vector or list around all maps. A map may
 * have the tag `jepsen.history.Op`.
 */
export function* readEdnHistory(text: string, warn: WarningSink): EventStream {
  const indexes = new IndexOrderCheck();
  const reader = new EdnReader(text, { flat: true });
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
      // Old versions of Clojure print objects in ways that nobody can read.
      else if (!/:process\s+:nemesis\b/.test(lineText(line)))
        yield { line, field: null, message: mixedFormatError(lineText(line), "edn") ?? message };
      reader.skipToNextMap();
      continue;
    }
    if (form === null) return;
    const map = form.kind === "tagged" && form.tag === "jepsen.history.Op" ? form.value : form;
    if (map.kind === "map" && map.entries.some(([key]) => key.kind === "keyword")) yield* readMap(map, indexes);
    else {
      const other = mixedFormatError(lineText(form.line), "edn");
      const message = other ?? `expected a map such as ${EXAMPLE}, not ${truncateTo(printEdn(form), 40)}`;
      yield { line: form.line, field: null, message };
      // Report one flaw for a line that is no map, not one for each form on it.
      if (form.kind !== "map" && form.kind !== "tagged") reader.skipToNextMap();
    }
  }
}

function readMap(map: EdnMap, indexes: IndexOrderCheck): readonly (HistoryEvent | HistoryError)[] {
  const { line } = map;
  const flaws: HistoryError[] = [];
  const process = fieldOf(map, "process", flaws);
  if (process?.kind === "keyword" && process.name === "nemesis") return [];
  const disorder = indexes.breach(fieldOf(map, "index", flaws), line);
  if (disorder !== null) flaws.push(historyError(line, "index", disorder));
  const type = fieldOf(map, "type", flaws);
  const typeName = type?.kind === "keyword" ? type.name : "";
  if (!isEventType(typeName))
    flaws.push(historyError(line, "type", `${eventTypeHint("edn")}, not ${formatValue(type, "edn")}`));
  const caller = processNameOf(process);
  if (caller === null)
    flaws.push(
      historyError(
        line,
        "process",
        `expected a whole number, a string or :nemesis, not ${formatValue(process, "edn")}`,
      ),
    );
  const value = fieldOf(map, "value", flaws);
  const f = fieldOf(map, "f", flaws);
  const name = f?.kind === "keyword" ? f.name : f === null && isTransaction(value) ? "txn" : null;
  if (name === null)
    flaws.push(historyError(line, "f", `expected an operation such as :read, not ${formatValue(f, "edn")}`));
  const key = fieldOf(map, "key", flaws);
  const error = fieldOf(map, "error", flaws);
  if (flaws.length > 0 || caller === null || name === null || !isEventType(typeName)) return flaws;
  const hasError = error !== null && error.kind !== "nil";
  const hasReason = hasError || ((typeName === "fail" || typeName === "info") && value?.kind === "keyword");
  return [{ line, process: caller, type: typeName, f: name, key, value, hasReason, time: null, call: null }];
}

/** A field of a map; null: it is left out. */
function fieldOf(
  { line, entries }: EdnMap,
  name: NonNullable<HistoryError["field"]>,
  flaws: HistoryError[],
): Edn | null {
  let found: Edn | null = null;
  for (const [key, value] of entries) {
    if (key.kind !== "keyword" || key.name !== name) continue;
    if (found !== null) flaws.push(historyError(line, name, "expected it once in this map, not again"));
    found = value;
  }
  return found;
}
