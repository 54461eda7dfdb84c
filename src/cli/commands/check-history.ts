import process from "node:process";
import { referenceLines } from "../../engine/checkers/decide.ts";
import { MODEL_NAMES, type ModelName } from "../../engine/checkers/formats/models.ts";
import type { HistoriesResult, HistoryResult } from "../../engine/harness/results/histories.ts";
import { knownSecrets } from "../../engine/narration/known-secrets.ts";
import { pluralize } from "../../engine/narration/numbers.ts";
import { printable } from "../../engine/narration/text.ts";
import { printableResult, renderHistory } from "../../engine/reporters/histories.ts";
import { learnEnvFiles } from "../../runner/files/env-files.ts";
import { manualPath } from "../../runner/files/project.ts";
import { RESULT_HEADER } from "../../runner/files/result-header.ts";
import { UsageError } from "../../runner/files/usage-error.ts";
import { assertWritable, warn } from "../../runner/files/writing.ts";
import { checkHistoryFile, type HistoryOptions, suggestModel } from "../../runner/histories/files.ts";
import { renderHistoriesPage } from "../../runner/pages/html.ts";
import { OutputFiles } from "../../runner/scenarios/failure-files.ts";
import { Progress } from "../../runner/workers/progress.ts";
import { EXIT, type ExitStatus } from "../exit.ts";
import { colorsFor } from "../paint.ts";

export interface CheckHistoryCommandOptions extends HistoryOptions {
  readonly model?: ModelName;
  readonly json?: string;
  readonly html?: string;
}

/** Checks recorded histories, and prints the verdict on each. */
export async function checkHistoryCommand(
  files: readonly string[],
  options: CheckHistoryCommandOptions,
): Promise<ExitStatus> {
  const { model } = options;
  learnEnvFiles();
  if (model === undefined) {
    const hint = suggestModel(files);
    throw new UsageError(`--model is missing: expected one of ${MODEL_NAMES.join(", ")}`, ...(hint ? [hint] : []));
  }
  assertWritable({ "--json": options.json, "--html": options.html });
  const paint = colorsFor(process.stdout);
  const progress = new Progress();
  const results: HistoryResult[] = [];
  for (const file of files) {
    progress.begin(file);
    const result = withoutSecrets(checkHistoryFile(file, model, options));
    progress.clear();
    for (const line of diagnosticsOf(result)) warn(printable(line));
    process.stdout.write(renderHistory(result, paint));
    results.push(result);
  }
  const causes = results.filter(({ verdict }) => verdict === "unknown").map(({ obligation }) => ({ id: obligation }));
  if (causes.length > 0) process.stdout.write(`${referenceLines(manualPath(), "unknown", causes).join("")}\n`);
  const output = new OutputFiles();
  const written: HistoriesResult = { ...RESULT_HEADER, model, files: results };
  // JSON.stringify leaves some control characters as they are. Their escapes stand for the same data.
  if (options.json !== undefined)
    output.write(options.json, `${JSON.stringify(written, null, 2).replace(/[^\n]+/g, printable)}\n`);
  if (options.html !== undefined)
    output.write(options.html, await renderHistoriesPage({ ...written, files: results.map(printableResult) }));
  return output.complete ? statusOf(results) : EXIT.fault;
}

/** The fields of a result that quote nothing from the history. */
const OWN_FIELDS = ["file", "verdict", "obligation", "claim", "format", "isolation"];

function withoutSecrets(result: HistoryResult): HistoryResult {
  return JSON.parse(JSON.stringify(result), (key, value: unknown) =>
    typeof value === "string" && !OWN_FIELDS.includes(key) ? knownSecrets.data(value) : value,
  );
}

/**
 * Returns the exit status for the results of several history files. A file that could not be checked takes precedence
 * over any verdict on the others.
 */
function statusOf(results: readonly HistoryResult[]): ExitStatus {
  const some = (verdict: HistoryResult["verdict"]) => results.some((result) => result.verdict === verdict);
  if (some(null)) return EXIT.usage;
  if (some("notLinearizable")) return EXIT.violated;
  return some("unknown") ? EXIT.undecided : EXIT.holds;
}

/**
 * Formats a history file's warnings and its first validation errors, each error as `file:line: field: what was
 * expected`.
 */
function diagnosticsOf({ file, warnings, flaws, flawsFound, hint }: HistoryResult): readonly string[] {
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
