/** The reports of a campaign, which the commands `run` and `report` create in the same way. */

import { dirname, join, relative, sep } from "node:path";
import process from "node:process";
import type { Night } from "../../engine/harness/results/night.ts";
import type { CampaignResult } from "../../engine/harness/results/result.ts";
import { decideVerdict } from "../../engine/harness/verdict/verdict.ts";
import { printable } from "../../engine/narration/text.ts";
import { findSuite } from "../../engine/reporters/coverage/gaps.ts";
import {
  needsCodeCoverage,
  parseThresholds,
  type Thresholds,
  unmetThresholds,
} from "../../engine/reporters/coverage/gate.ts";
import { renderCoverageMarkdown } from "../../engine/reporters/coverage/markdown.ts";
import { renderCoverageSummary } from "../../engine/reporters/coverage/summary.ts";
import { allFiles } from "../../engine/reporters/coverage/totals.ts";
import { type FileFormat, REPORTERS } from "../../engine/reporters/index.ts";
import * as markdown from "../../engine/reporters/markdown.ts";
import { Layout, type TextOptions, WIDTH_MAX } from "../../engine/reporters/screen/layout.ts";
import { renderSeriesMarkdown, renderSeriesText } from "../../engine/reporters/series.ts";
import * as text from "../../engine/reporters/text.ts";
import { describeFsError, displayPath } from "../../os/files.ts";
import { describeLoss, lossesOf } from "../change/losses/losses.ts";
import { measuredSourceOf } from "../coverage/sources.ts";
import { manualPath } from "../files/project.ts";
import { UsageError } from "../files/usage-error.ts";
import { isReplaceable, stalePathOf, writeAtomically } from "../files/writing.ts";
import { replayOption } from "../replay/file-command.ts";
import { commandLine, type OutputFiles } from "../scenarios/failure-files.ts";
import { renderCampaignPage } from "../web/campaign/index.ts";
import { hasCodeCoverage, readResult } from "./results.ts";

/**
 * The options that `run` and `report` share. In `run`, each report format has an option whose value is the output file.
 */
export interface ReportingOptions extends Readonly<Partial<Record<FileFormat, string>>> {
  readonly reports: string;
  readonly minCoverage?: string;
  readonly baseline?: string;
  readonly verbose?: boolean;
  /** The files of known findings, which a replay command must repeat. */
  readonly findings?: readonly string[] | undefined;
}

/** Checks the coverage of a campaign against the thresholds and the baseline, and renders its result. */
export class CampaignReports {
  readonly #options: ReportingOptions;
  readonly #thresholds: Thresholds | undefined;
  readonly #baseline: CampaignResult | undefined;
  #isSaved = false;
  /** The series that ends with the reported campaign, if it belongs to one. */
  nights: readonly Night[] = [];

  /** @throws UsageError if the thresholds or the baseline cannot be read */
  constructor(options: ReportingOptions) {
    this.#options = options;
    this.#thresholds = options.minCoverage === undefined ? undefined : thresholdsIn(options.minCoverage);
    this.#baseline = options.baseline === undefined ? undefined : readResult(options.baseline);
  }

  /** Whether a coverage threshold or baseline is set, so that low coverage can keep the campaign from passing. */
  get hasGate(): boolean {
    return this.#thresholds !== undefined || this.#baseline !== undefined;
  }

  /** Whether a threshold is about code coverage (lines, branches or functions), which only `--coverage` measures. */
  get needsCode(): boolean {
    return needsCodeCoverage(this.#thresholds ?? {});
  }

  /** The paths of the result files that the options ask for, and of their earlier versions. */
  get paths(): readonly string[] {
    return REPORTERS.flatMap(({ name }) => this.#options[name] ?? []).flatMap((file) => [file, stalePathOf(file)]);
  }

  /** Returns the result with its final verdict. The thresholds and the baseline add to its recorded coverage failures. */
  applyGates(result: CampaignResult): CampaignResult {
    if (!this.hasGate) return decideVerdict(result);
    const losses = this.#baseline === undefined ? [] : lossesOf(result, this.#baseline, { isBaseline: true });
    const failures = new Set([
      ...(result.coverageFailures ?? []),
      ...unmetThresholds(result, this.#thresholds ?? {}),
      ...losses.map((loss) => printable(`Since the baseline, ${describeLoss(loss)}.`)),
    ]);
    return decideVerdict({ ...result, coverageFailures: [...failures] });
  }

  /**
   * Renders the result as text for the terminal.
   *
   * @param shown the part of the result whose coverage is shown; null to show none
   */
  text(
    result: CampaignResult,
    shown: CampaignResult | null,
    paint: text.Colors,
    { page, commands = {} }: Pick<TextOptions, "page" | "commands"> = {},
  ): string {
    const { reports, verbose } = this.#options;
    const width = process.stdout.columns || undefined;
    const layout = { paint, width: Math.min(width ?? WIDTH_MAX, WIDTH_MAX), baseline: this.#baseline };
    const folder = reports === "reports" ? [] : ["--reports", reports];
    const details = this.#isSaved ? commandLine("report", ...folder, "--verbose") : commands.details;
    const coverage =
      shown === null ? undefined : renderCoverageSummary(shown, { ...layout, sourceOf: measuredSourceOf, details });
    // A new baseline does not help against an unmet threshold.
    const isBelow = unmetThresholds(result, this.#thresholds ?? {}).length > 0;
    const mayRecord = !isBelow && this.#baseline !== undefined && mayReplace(result, this.#baseline);
    const usable = {
      ...commands,
      details: verbose ? undefined : details,
      record: mayRecord ? commands.record : undefined,
    };
    const series = this.nights.length > 0 ? renderSeriesText(this.nights, new Layout(paint, { verbose, width })) : "";
    return text.renderText(result, paint, {
      verbose,
      width,
      coverage,
      series,
      page,
      manual: manualPath(),
      commands: usable,
      ...replayOption(this.#options.findings),
    });
  }

  file(format: FileFormat, result: CampaignResult): string {
    if (format !== "markdown") return REPORTERS.find(({ name }) => name === format)!.render(result);
    const isShown = this.hasGate || hasCodeCoverage(result);
    const coverage = isShown
      ? renderCoverageMarkdown(result, { baseline: this.#baseline, sourceOf: measuredSourceOf })
      : undefined;
    const series = this.nights.length > 0 ? renderSeriesMarkdown(this.nights) : undefined;
    return markdown.renderMarkdown(result, { coverage, series, manual: manualPath() });
  }

  /**
   * Renders the result as an HTML page.
   *
   * @param file the path that the page will be written to; its links are relative to that
   */
  page(result: CampaignResult, file: string): string {
    const linkTo = (path: string) => relative(dirname(file), path).split(sep).map(encodeURIComponent).join("/");
    return renderCampaignPage(result, {
      baseline: this.#baseline,
      nights: this.nights,
      sourceOf: measuredSourceOf,
      linkTo,
    });
  }

  /**
   * Writes a preliminary, undecided result, so that an earlier result is not mistaken for this one if the process is
   * killed.
   */
  writeUnfinished(result: CampaignResult, output: OutputFiles): void {
    for (const [format, file] of this.#files())
      output.attempt(file, () => isReplaceable(file) && writeAtomically(file, this.file(format, result)));
  }

  writeFiles(result: CampaignResult, output: OutputFiles): void {
    this.#isSaved = true;
    for (const [format, file] of this.#files()) output.write(file, this.file(format, result));
  }

  *#files(): Generator<[FileFormat, string]> {
    yield ["json", join(this.#options.reports, "last-run.json")];
    yield ["markdown", join(this.#options.reports, "last-run.md")];
    for (const { name } of REPORTERS) if (this.#options[name] !== undefined) yield [name, this.#options[name]];
  }

  /** Writes the campaign page, and files for other coverage tools. Returns the path of the page if it was written. */
  async writeArtifacts(result: CampaignResult, output: OutputFiles): Promise<string | undefined> {
    const { reports } = this.#options;
    if (hasCodeCoverage(result)) {
      const directory = join(reports, "coverage");
      const texts = await (await import("../coverage/formats.ts")).renderCoverageFiles(allFiles(result));
      for (const [name, text] of texts) output.write(join(directory, name), text);
    }
    const page = join(reports, "campaign.html");
    return output.write(page, this.page(result, page)) ? displayPath(page) : undefined;
  }
}

function thresholdsIn(option: string): Thresholds {
  try {
    return parseThresholds(option);
  } catch (error) {
    throw new UsageError(`--min-coverage: ${describeFsError(error)}`);
  }
}

/** Whether a campaign has tested and measured at least as much as the baseline, so that it may take its place. */
function mayReplace(result: CampaignResult, baseline: CampaignResult): boolean {
  return baseline.suites.every((before) => {
    const now = findSuite(result, before.suite);
    if (now === undefined || (now.verification === undefined) !== (before.verification === undefined)) return false;
    return now.runs >= before.runs && (now.code !== undefined || before.code === undefined);
  });
}
