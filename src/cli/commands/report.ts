import { existsSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import type { CampaignResult } from "../../engine/harness/results/result.ts";
import { decideVerdict } from "../../engine/harness/verdict/verdict.ts";
import { renderCoverage } from "../../engine/reporters/coverage.ts";
import type { FileFormat } from "../../engine/reporters/index.ts";
import { NO_COLORS } from "../../engine/reporters/text.ts";
import { CampaignReports, type ReportingOptions } from "../../runner/campaign/reports.ts";
import { mergeResults, readResult } from "../../runner/campaign/results.ts";
import { continueSeries, seriesOf, withUnreplayed } from "../../runner/campaign/series.ts";
import { measuredSourceOf } from "../../runner/coverage/sources.ts";
import { UsageError } from "../../runner/files/usage-error.ts";
import { unknownSuite } from "../../runner/loader/suites.ts";
import { commandLine, OutputFiles } from "../../runner/scenarios/failure-files.ts";
import { EXIT, type ExitStatus, exitStatusOf } from "../exit.ts";
import { colorsFor } from "../paint.ts";
import type { TypedCommand } from "../typed-command.ts";

export interface ReportCommandOptions extends ReportingOptions {
  readonly format: FileFormat | "text" | "html";
  readonly out?: string;
  readonly exitCode?: boolean;
  readonly part?: boolean;
  readonly series?: boolean;
  readonly suite?: readonly string[];
}

/** Prints a result that `run` has written, or writes it to a file. Several files are the shards of one campaign, or a series. */
export async function reportCommand(
  files: readonly string[],
  options: ReportCommandOptions,
  typed: TypedCommand,
): Promise<ExitStatus> {
  const last = join(options.reports, "last-run.json");
  if (files.length === 0 && !existsSync(last))
    throw new UsageError(`${last}: there is no last run yet; start one with seatrial run`);
  if (options.part === true && files.length > 1) throw new UsageError("--part: expected one file");
  if (options.suite !== undefined && options.format !== "text")
    throw new UsageError("--suite only applies to the format text: the others always have the whole campaign");
  const reports = new CampaignReports(options);
  const parts = (files.length === 0 ? [last] : files).map((file) => ({ file, result: readResult(file) }));
  const areWhole = parts.every(({ result }) => result.shard.of === 1);
  // A pattern such as part-*.json matches one file if all other machines have failed.
  const isSum = !areWhole && files.length > 0 && options.part !== true;
  let result = reports.applyGates(isSum ? mergeResults(parts) : parts.at(-1)!.result);
  const missing = result.missingParts?.map(({ index, of }) => `shard ${index + 1} of ${of}`);
  if (isSum && missing !== undefined) process.stderr.write(`Missing: ${missing.join(", ")}\n`);
  const output = new OutputFiles();
  if (areWhole && parts.length > 1) {
    if (options.series === true) throw new UsageError("--series: expected one campaign, or the shards of one");
    reports.nights = seriesOf(parts);
    result = decideVerdict(withUnreplayed(result, reports.nights.at(-1)!));
  } else if (options.series === true) reports.nights = continueSeries(options.reports, result, output);
  // Scripts that only convert a result may run where nothing can be written, so this does not count for the status.
  const page = isSum || reports.nights.length > 0 ? await reports.writeArtifacts(result, new OutputFiles()) : undefined;
  const { format, out } = options;
  const render = () => {
    if (format === "html") return reports.page(result, out ?? "campaign.html");
    if (format !== "text") return reports.file(format, result);
    const shown = withSuites(result, options.suite);
    const details = options.verbose === true ? `${renderCoverage(shown, measuredSourceOf)}\n` : "";
    const paint = out === undefined ? colorsFor(process.stdout) : NO_COLORS;
    const commands = { details: commandLine("report", ...typed.without("out", "verbose"), "--verbose") };
    return details + reports.text(result, shown, paint, { page, commands });
  };
  if (out === undefined) process.stdout.write(render());
  else output.write(out, render());
  const status = options.exitCode === false ? EXIT.holds : exitStatusOf(result);
  if (out !== undefined && status !== EXIT.holds) process.stderr.write(`The campaign does not pass: see ${out}\n`);
  return status === EXIT.holds && !output.complete ? EXIT.fault : status;
}

function withSuites(result: CampaignResult, names: readonly string[] | undefined): CampaignResult {
  if (names === undefined) return result;
  const known = result.suites.map(({ suite }) => ({ name: suite }));
  const unknown = names.find((name) => !known.some((suite) => suite.name === name));
  if (unknown !== undefined) throw new UsageError(`--suite: the result has ${unknownSuite(known, unknown)}`);
  return { ...result, suites: result.suites.filter(({ suite }) => names.includes(suite)), unusedCode: [] };
}
