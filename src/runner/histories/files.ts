/** Checks the history in a file, within limits of time and memory. */

import { performance } from "node:perf_hooks";
import { EventTooLong } from "../../engine/checkers/formats/event-length.ts";
import type { HistoryError } from "../../engine/checkers/formats/events.ts";
import { type ModelName, modelsSupporting } from "../../engine/checkers/formats/models.ts";
import { operationNames } from "../../engine/checkers/formats/source.ts";
import type { IsolationLevel } from "../../engine/checkers/transactions/levels.ts";
import type { HistoryResult } from "../../engine/harness/results/histories.ts";
import { printable } from "../../engine/narration/text.ts";
import { decodeFileText, describeFsError } from "../../os/files.ts";
import { inputBytesMax, readAtMost } from "../../os/input-size.ts";
import { checkHistory } from "./check.ts";
import { decompress } from "./compression.ts";
import { HeapMonitor } from "./heap.ts";

export interface HistoryOptions {
  /** The initial value of the register, written in the notation of the history file. */
  readonly initial?: string;
  readonly strictCas?: boolean;
  /** Whether a history may pass although some of its answers cannot be checked. */
  readonly allowUnchecked?: boolean;
  readonly isolation: IsolationLevel;
  /** The time limit for checking each file, in seconds. */
  readonly timeLimit: number;
  /** The memory limit for the check, in bytes. */
  readonly memoryLimit: number;
}

/** The most errors or operations that a message lists. */
const SHOWN_MAX = 10;
/** The size limit for a history file, in MiB. It is slightly below the longest string that Node.js supports. */
const FILE_MIB_MAX = 500;
/** Each value of an event is parsed, and then gets a node with its line. */
const HEAP_PER_EVENT_BYTE = 100;

/** Thrown when a time or memory limit is reached while a file is being read. */
class LimitError extends Error {}

export function checkHistoryFile(file: string, model: ModelName, options: HistoryOptions): HistoryResult {
  const { timeLimit, memoryLimit, initial = null, strictCas = false, allowUnchecked = false, isolation } = options;
  const started = performance.now();
  const milliseconds = () => Math.round((performance.now() - started) * 1000) / 1000;
  const heap = new HeapMonitor(memoryLimit);
  const expired = () => performance.now() - started > timeLimit * 1000;
  const onProgress = () => {
    if (expired()) throw new LimitError("not read within the time");
    if (heap.isFull()) throw new LimitError(tooLarge(heap));
  };
  const bounds = {
    stepsMax: Number.MAX_SAFE_INTEGER,
    get memoryBytesMax() {
      return Math.max(0, memoryLimit - heap.taken());
    },
    expired,
  };
  const invalid = (errors: readonly HistoryError[]): HistoryResult => ({
    ...UNREAD,
    file,
    milliseconds: milliseconds(),
    hint: errors.some(({ field }) => field === "f") ? suggestModel([file], model) : null,
    flaws: errors.slice(0, SHOWN_MAX),
    flawsFound: errors.length,
  });
  try {
    const bytes = contentOf(file);
    if ("message" in bytes) return invalid([bytes]);
    if (bytes.length > heap.bytesMax) throw new LimitError(tooLarge(heap));
    const text = textOf(bytes);
    if (typeof text !== "string") return invalid([text]);
    const eventLengthMax = inputBytesMax(HEAP_PER_EVENT_BYTE);
    const reading = { initial, strictCas, allowUnchecked, ties: "sequential", onProgress, eventLengthMax } as const;
    const checked = checkHistory(text, model, reading, bounds, isolation);
    if ("kind" in checked) return invalid(checked.flaws);
    return { file, ...checked, milliseconds: milliseconds(), flaws: [], flawsFound: 0 };
  } catch (error) {
    if (error instanceof EventTooLong) {
      const reason = `${error.message}: allow more with NODE_OPTIONS=--max-old-space-size=MEGABYTES`;
      return { ...invalid([]), verdict: "unknown", reason };
    }
    if (!(error instanceof LimitError)) throw error;
    return { ...invalid([]), verdict: "unknown", reason: error.message };
  }
}

function tooLarge({ bytesMax }: HeapMonitor): string {
  const size = Math.floor(bytesMax / 2 ** 20);
  return `reading it takes more than ${size} MiB of memory: allow more with --memory-limit, and with NODE_OPTIONS=--max-old-space-size=4096`;
}

/**
 * The placeholder fields for the result of a history file that could not be read to its end, and so was not checked.
 */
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

/** Returns the bytes of a file, or an error that says why it cannot be read. */
function contentOf(file: string): Buffer | HistoryError {
  const invalid = (message: string): HistoryError => ({ line: null, field: null, message });
  try {
    const stored = readAtMost(file, FILE_MIB_MAX * 2 ** 20);
    if (typeof stored === "number") {
      const size = Number.isFinite(stored) ? `, not ${Math.ceil(stored / 2 ** 20)}` : "";
      return invalid(`expected at most ${FILE_MIB_MAX} MiB${size}`);
    }
    const content = decompress(stored, FILE_MIB_MAX);
    return typeof content === "string" ? invalid(content) : content;
  } catch (error) {
    return invalid(`cannot be read: ${describeFsError(error)}`);
  }
}

/** Decodes a history. Invalid bytes are refused, because replacing them would make different values equal. */
function textOf(bytes: Buffer): string | HistoryError {
  const invalidAt = (text: string, character: string): HistoryError => ({
    line: text.slice(0, text.indexOf(character)).split("\n").length,
    field: null,
    message: "expected text in UTF-8 or UTF-16, not other bytes",
  });
  try {
    const text = decodeFileText(bytes, { fatal: true });
    return text.includes("\0") ? invalidAt(text, "\0") : text;
  } catch {
    return invalidAt(decodeFileText(bytes), "\uFFFD");
  }
}

/**
 * Returns a message that suggests which `--model` supports the operations in the files. Returns null if no operations
 * were found, or if the given model supports them.
 */
export function suggestModel(files: readonly string[], given?: ModelName): string | null {
  const operations = new Set(files.flatMap(operationsIn));
  if (operations.size === 0) return null;
  const fitting = modelsSupporting(operations);
  if (given !== undefined && fitting.includes(given)) return null;
  const found = [...operations].sort().slice(0, SHOWN_MAX).map(printable).join(", ");
  return fitting.length === 0
    ? `the files have operations that no single model has: ${found}`
    : `the files have the operations ${found}: use --model ${fitting.join(" or ")}`;
}

function operationsIn(file: string): readonly string[] {
  const bytes = contentOf(file);
  try {
    return "message" in bytes ? [] : operationNames(decodeFileText(bytes), inputBytesMax(HEAP_PER_EVENT_BYTE));
  } catch (error) {
    if (error instanceof EventTooLong) return [];
    throw error;
  }
}
