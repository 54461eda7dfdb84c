import { existsSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { SourceMismatchError } from "../../harness/code-coverage.ts";
import type { CampaignResult } from "../../harness/result.ts";
import { mergeShards } from "../../harness/shards.ts";
import { unknownSuite } from "../../loader/suites.ts";
import { UsageError } from "../../loader/usage-error.ts";
import { renderCoverage } from "../../reporters/coverage.ts";
import type { FileFormat } from "../../reporters/index.ts";
import { NO_COLORS } from "../../reporters/text.ts";
import { CampaignReports, hasCodeCoverage, type ReportingOptions, readResult } from "../../runner/campaign/reports.ts";
import { OutputFiles } from "../../runner/failure-files.ts";
import { EXIT, type ExitStatus, exitStatusOf } from "../exit.ts";
import { colorsFor } from "../paint.ts";

/** The options of `report`, as commander gives them. */
export interface ReportCommandOptions extends ReportingOptions {
  readonly format: FileFormat | "text" | "html";
  readonly out?: string;
  readonly exitCode?: boolean;
  readonly part?: boolean;
  readonly suite?: readonly string[];
}

/** Prints a result that `run` has written, or writes it to a file. Several files are parts of one campaign. */
export async function reportCommand(files: readonly string[], options: ReportCommandOptions): Promise<ExitStatus> {
  const last = join(options.reports, "last-run.json");
  if (files.length === 0 && !existsSync(last))
    throw new UsageError(`${last}: there is no last run yet; start one with seatrial run`);
  if (options.part === true && files.length > 1) throw new UsageError("--part: expected one file");
  if (options.suite !== undefined && options.format !== "text")
    throw new UsageError("--suite only applies to the format text: the others always have the whole campaign");
  const reports = new CampaignReports(options);
  const parts = (files.length === 0 ? [last] : files).map((file) => ({ file, result: readResult(file) }));
  // A pattern such as part-*.json matches one file if all other machines have failed.
  const isSum = files.length > 1 || (files.length === 1 && parts[0]!.result.shard.of > 1 && options.part !== true);
  const result = reports.judge(isSum ? whole(parts) : parts[0]!.result);
  const output = new OutputFiles();
  // Scripts that only convert a result may run where nothing can be written, so this does not count for the status.
  const page = isSum ? reports.writeArtifacts(result, new OutputFiles()) : undefined;
  const rendered = render(result, reports, options, page);
  if (options.out === undefined) process.stdout.write(rendered);
  else output.write(options.out, rendered);
  const status = options.exitCode === true ? exitStatusOf(result) : EXIT.holds;
  return status === EXIT.holds && !output.complete ? EXIT.fault : status;
}

interface Part {
  readonly file: string;
  readonly result: CampaignResult;
}

/** The result of a campaign whose parts are in several files. Missing ones are also named on standard error. */
function whole(parts: readonly Part[]): CampaignResult {
  const seen = new Map<number, string>();
  const expected = new Map<string, { readonly file: string; readonly value: string }>();
  for (const { file, result } of parts) {
    const { index, of } = result.shard;
    if (of === 1 || result.suites.some(({ runHashes }) => runHashes === undefined))
      throw new UsageError(
        `${file}: expected the result of a part of a campaign, as run --shard ${index + 1}/4 writes it`,
      );
    for (const [name, value] of Object.entries(identityOf(result))) {
      const first = expected.get(name) ?? { file, value };
      if (value !== first.value)
        throw new UsageError(`${file}: expected ${name} ${first.value}, as in ${first.file}, not ${value}`);
      expected.set(name, first);
    }
    if (seen.has(index)) throw new UsageError(`${file}: has part ${index + 1}, and so has ${seen.get(index)}`);
    seen.set(index, file);
  }
  try {
    const sum = mergeShards(parts.map(({ result }) => result));
    const missing = sum.missingParts?.map(({ index, of }) => `part ${index + 1} of ${of}`);
    if (missing !== undefined) process.stderr.write(`Missing: ${missing.join(", ")}\n`);
    return sum;
  } catch (error) {
    throw error instanceof SourceMismatchError ? new UsageError(error.message) : error;
  }
}

/** What the parts of a campaign have in common. A part that ended early knows less of it. */
function identityOf(result: CampaignResult): Readonly<Record<string, string>> {
  const { seatrial, profile, seed, shard, suites, plannedSuites, schedule = "none", manifests = "none" } = result;
  const runs = suites.flatMap(({ suite, plannedRuns }) =>
    plannedRuns === undefined ? [] : [[`the runs of ${suite}`, String(plannedRuns ?? "unlimited")]],
  );
  return {
    "the version": seatrial,
    profile,
    seed: String(seed),
    "the number of parts": String(shard.of),
    "the suites": (plannedSuites ?? suites.map(({ suite }) => suite)).join(", "),
    schedule,
    manifests,
    ...(suites.length > 0 && { "--coverage": hasCodeCoverage(result) ? "on" : "off" }),
    ...Object.fromEntries(runs),
  };
}

function render(
  result: CampaignResult,
  reports: CampaignReports,
  options: ReportCommandOptions,
  page?: string,
): string {
  const { format, out } = options;
  if (format === "html") return reports.page(result, out ?? "campaign.html");
  if (format !== "text") return reports.file(format, result);
  const shown = withSuites(result, options.suite);
  const details = options.verbose === true ? `${renderCoverage(shown)}\n` : "";
  return details + reports.text(result, shown, out === undefined ? colorsFor(process.stdout) : NO_COLORS, page);
}

function withSuites(result: CampaignResult, names: readonly string[] | undefined): CampaignResult {
  if (names === undefined) return result;
  const known = result.suites.map(({ suite }) => ({ name: suite }));
  const unknown = names.find((name) => !known.some((suite) => suite.name === name));
  if (unknown !== undefined) throw new UsageError(`--suite: the result has ${unknownSuite(known, unknown)}`);
  return { ...result, suites: result.suites.filter(({ suite }) => names.includes(suite)), unusedCode: [] };
}
