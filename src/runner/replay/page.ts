import { dirname, join } from "node:path";
import type { Failure } from "../../engine/harness/results/failure.ts";
import type { ViolationRow } from "../../engine/harness/results/result.ts";
import type { AnySuite } from "../../engine/harness/suite/suite.ts";
import { displayPath, pathFrom } from "../../os/files.ts";
import { type RunPageInput, renderRunPage } from "../pages/html.ts";
import { type OutputFiles, pagePathOf } from "../scenarios/failure-files.ts";
import { loadFailure } from "../scenarios/scenarios.ts";
import { conclusionLines } from "../story/full-story.ts";
import type { ReplayResult } from "../tasks/replay.ts";
import type { TaskRunner } from "../tasks/tasks.ts";
import { placesIn } from "../web/code/sources.ts";
import { summaryOf } from "../web/recording.ts";
import type { Progress } from "../workers/progress.ts";
import { storyLines } from "./report.ts";

interface PageContext {
  readonly pool: TaskRunner;
  readonly output: OutputFiles;
  readonly progress: Progress;
  readonly modules: readonly string[];
  /** The directory of the campaign's page. */
  readonly reports: string;
}

/** Writes an HTML page next to the failure file of each row, and returns the rows with the paths of their pages. */
export async function writeFailurePages(
  rows: readonly ViolationRow[],
  suite: AnySuite,
  { pool, output, progress, modules, reports }: PageContext,
): Promise<readonly ViolationRow[]> {
  const result = [...rows];
  for (const [i, { scenarioFile, isAbridged, replay }] of rows.entries()) {
    if (scenarioFile === null || isAbridged) continue;
    const file = pagePathOf(scenarioFile);
    try {
      const { failure } = loadFailure([suite], scenarioFile);
      const { scenario } = failure;
      const campaign = pathFrom(dirname(file), join(reports, "campaign.html"));
      const known = { ...recordedRunOf(failure), command: replay ?? failure.replay };
      const run = { ...known, title: scenarioFile, suite, scenario, modules, bug: null, campaign };
      const page = await renderReplayPage(pool, run, await pool.run("retell", { suite: suite.name, scenario }));
      if (output.write(file, page)) result[i] = { ...rows[i]!, page: displayPath(file) };
    } catch (error) {
      progress.say(`! ${displayPath(file)} could not be made: ${(error as Error).message}`);
    }
  }
  return result;
}

/** Renders the HTML page of a run with the story of its replay. The pool records the run if a browser cannot repeat it. */
export function renderReplayPage(pool: TaskRunner, run: RunPageInput, replay: ReplayResult): Promise<string> {
  const record = () => pool.run("record", { suite: run.suite.name, scenario: run.scenario, bug: run.bug ?? undefined });
  const { outcome, story, subjects = [], checkedAt = "" } = replay;
  if (outcome.kind === "fault") return renderRunPage(run, record);
  const account = {
    result: summaryOf(outcome.result),
    story,
    subjects,
    conclusion: conclusionLines(replay, 0).join(" ").trim(),
    text: storyLines(replay, 0, true).join("\n"),
  };
  return renderRunPage({ ...run, account, checkedAt: placesIn({ what: checkedAt })[0] }, record);
}

/** Returns what the page of a run takes from its failure file. */
export function recordedRunOf({ origin, shrinking }: Failure) {
  return { origin, isShrunk: shrinking !== null && !shrinking.exhausted };
}
