import { readFileSync, statSync } from "node:fs";
import { performance } from "node:perf_hooks";
import process from "node:process";
import type { HistoryError } from "../../checkers/formats/events.ts";
import { MODEL_NAMES, type ModelName, modelsSupporting } from "../../checkers/formats/models.ts";
import { operationNames } from "../../checkers/formats/source.ts";
import type { IsolationLevel } from "../../checkers/transactions/levels.ts";
import { describeFsError } from "../../cluster/manifests/files.ts";
import type { HistoriesResult, HistoryResult } from "../../harness/histories.ts";
import { NODE_VERSION, VERSION } from "../../loader/project.ts";
import { UsageError } from "../../loader/usage-error.ts";
import { assertWritable } from "../../loader/writing.ts";
import { printable } from "../../narration/text.ts";
import { pluralize } from "../../reporters/format.ts";
import { printableResult, renderHistory } from "../../reporters/histories.ts";
import { OutputFiles } from "../../runner/failure-files.ts";
import { renderHistoriesPage } from "../../runner/pages/html.ts";
import { Progress } from "../../runner/progress.ts";
import { checkHistory } from "../../tools/histories/check.ts";
import { HeapMonitor } from "../../tools/histories/heap.ts";
import { EXIT, type ExitStatus } from "../exit.ts";
import { colorsFor } from "../paint.ts";

/** The options of `check-history`, as commander gives them. */
export interface CheckHistoryCommandOptions {
  readonly model?: ModelName;
  /** The first value, as the file would write it. */
  readonly initial?: string;
  readonly strictCas?: boolean;
  readonly isolation: IsolationLevel;
  /** In seconds, for each file. */
  readonly timeLimit: number;
  /** In bytes. */
  readonly memoryLimit: number;
  readonly json?: string;
  readonly html?: string;
}

const FLAWS_SHOWN = 10;
/** The longest text that Node.js can keep has a little more. */
const FILE_MIB_MAX = 500;

/** Checks recorded histories, and prints the verdict on each. */
export async function checkHistoryCommand(
  files: readonly string[],
  options: CheckHistoryCommandOptions,
): Promise<ExitStatus> {
  const { model } = options;
  if (model === undefined) throw new UsageError(...modelMissing(files));
  assertWritable({ "--json": options.json, "--html": options.html });
  const paint = colorsFor(process.stdout);
  const progress = new Progress();
  const results: HistoryResult[] = [];
  for (const file of files) {
    if (process.stderr.isTTY) progress.begin(printable(file));
    const result = checkFile(file, model, options);
    progress.clear();
    for (const line of remarks(result)) process.stderr.write(`${printable(line)}\n`);
    process.stdout.write(renderHistory(result, paint));
    results.push(result);
  }
  const output = new OutputFiles();
  const written: HistoriesResult = { format: 1, seatrial: VERSION, node: NODE_VERSION, model, files: results };
  // JSON.stringify leaves some control characters as they are. Their escapes stand for the same data.
  if (options.json !== undefined)
    output.write(options.json, `${JSON.stringify(written, null, 2).replace(/[^\n]+/g, printable)}\n`);
  if (options.html !== undefined)
    output.write(options.html, await renderHistoriesPage({ ...written, files: results.map(printableResult) }));
  return output.complete ? statusOf(results) : EXIT.fault;
}

/** A file that could not be checked matters more than any verdict on the others. */
function statusOf(results: readonly HistoryResult[]): ExitStatus {
  const some = (verdict: HistoryResult["verdict"]) => results.some((result) => result.verdict === verdict);
  if (some(null)) return EXIT.usage;
  if (some("notLinearizable")) return EXIT.violated;
  return some("unknown") ? EXIT.undecided : EXIT.holds;
}

function checkFile(
  file: string,
  model: ModelName,
  { timeLimit, memoryLimit, initial, strictCas = false, isolation }: CheckHistoryCommandOptions,
): HistoryResult {
  const started = performance.now();
  const heap = new HeapMonitor(memoryLimit);
  const expired = () => performance.now() - started > timeLimit * 1000;
  const onProgress = () => {
    if (expired()) throw new GaveUp("not read within the time");
    if (heap.isFull()) throw new GaveUp(tooLarge(heap));
  };
  const bounds = {
    stepsMax: Number.MAX_SAFE_INTEGER,
    get memoryBytesMax() {
      return Math.max(0, memoryLimit - heap.taken());
    },
    expired,
  };
  const judged = givingUp(() => {
    const bytes = contentOf(file);
    if ("message" in bytes) return { kind: "flawed" as const, flaws: [bytes] };
    if (bytes.length > heap.bytesMax) throw new GaveUp(tooLarge(heap));
    const options = { initial: initial ?? null, strictCas, ties: "sequential" as const, onProgress };
    return checkHistory(bytes, model, options, bounds, isolation);
  });
  const milliseconds = Math.round((performance.now() - started) * 1000) / 1000;
  if (judged instanceof GaveUp)
    return { ...UNREAD, file, milliseconds, verdict: "unknown", reason: judged.message, flaws: [], flawsFound: 0 };
  if (!("kind" in judged)) return { file, ...judged, milliseconds, flaws: [], flawsFound: 0 };
  const { flaws } = judged;
  const hint = flaws.some(({ field }) => field === "f") ? modelHint([file], model) : null;
  return { ...UNREAD, file, milliseconds, hint, flaws: flaws.slice(0, FLAWS_SHOWN), flawsFound: flaws.length };
}

/** A limit was reached while a file was read. */
class GaveUp extends Error {}

function givingUp<T>(work: () => T): T | GaveUp {
  try {
    return work();
  } catch (error) {
    if (error instanceof GaveUp) return error;
    throw error;
  }
}

function tooLarge({ bytesMax }: HeapMonitor): string {
  const size = Math.floor(bytesMax / 2 ** 20);
  return `reading it takes more than ${size} MiB of memory: allow more with --memory-limit, and with NODE_OPTIONS=--max-old-space-size=4096`;
}

/** What is known of a file that was not read to its end. */
const UNREAD = {
  verdict: null,
  claim: null,
  format: null,
  operations: 0,
  failed: 0,
  unanswered: 0,
  reason: null,
  evidence: null,
  explanation: [],
  isolation: null,
  hint: null,
  warnings: [],
} as const;

/** The bytes of a file, or why there are none. */
function contentOf(file: string): Uint8Array | HistoryError {
  const flaw = (message: string): HistoryError => ({ line: null, field: null, message });
  try {
    const { size } = statSync(file);
    if (size > FILE_MIB_MAX * 2 ** 20)
      return flaw(`expected at most ${FILE_MIB_MAX} MiB, not ${Math.ceil(size / 2 ** 20)}`);
    return readFileSync(file);
  } catch (error) {
    return flaw(`cannot be read: ${describeFsError(error)}`);
  }
}

/** `file:line: field: what was expected`, for each of a file's first flaws, and its warnings. */
function remarks({ file, warnings, flaws, flawsFound, hint }: HistoryResult): readonly string[] {
  const lines = flaws.map(({ line, field, message }) =>
    [line === null ? file : `${file}:${line}`, ...(field === null ? [] : [field]), message].join(": "),
  );
  const more = flawsFound - flaws.length;
  return [
    ...warnings.map(({ line, message }) => `${file}:${line}: warning: ${message}`),
    ...lines,
    ...(more > 0 ? [`${file}: and ${pluralize(more, "more mistake")}`] : []),
    ...(flawsFound > 0 && hint !== null ? [`${file}: ${hint}`] : []),
  ];
}

/** The message for a missing `--model`: names all models, and those that fit. */
function modelMissing(files: readonly string[]): readonly string[] {
  const hint = modelHint(files);
  return [`--model is missing: expected one of ${MODEL_NAMES.join(", ")}`, ...(hint === null ? [] : [hint])];
}

/** The models that have the operations found in the files; null: nothing was found, or the given model has them. */
function modelHint(files: readonly string[], given?: ModelName): string | null {
  const operations = new Set(
    files.flatMap((file) => {
      const bytes = contentOf(file);
      return "message" in bytes ? [] : operationNames(bytes);
    }),
  );
  if (operations.size === 0) return null;
  const fitting = modelsSupporting(operations);
  if (given !== undefined && fitting.includes(given)) return null;
  const found = [...operations].sort().slice(0, FLAWS_SHOWN).map(printable).join(", ");
  return fitting.length === 0
    ? `the files have operations that no single model has: ${found}`
    : `the files have the operations ${found}: use --model ${fitting.join(" or ")}`;
}
