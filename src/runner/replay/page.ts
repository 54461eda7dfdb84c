import { readFileSync } from "node:fs";
import { displayPath } from "../../cluster/manifests/files.ts";
import type { Failure } from "../../harness/failure.ts";
import type { ViolationRow } from "../../harness/result.ts";
import type { AnySuite } from "../../harness/suite.ts";
import type { RunContext } from "../campaign/suite-run.ts";
import { pagePathOf } from "../failure-files.ts";
import { renderRunPage } from "../pages/html.ts";

/** Writes a page beside the failure file of each row, and names it there. */
export async function writeFailurePages(
  rows: readonly ViolationRow[],
  suite: AnySuite,
  setting: Pick<RunContext, "pool" | "output" | "progress" | "modules">,
): Promise<readonly ViolationRow[]> {
  const result: ViolationRow[] = [];
  for (const row of rows) result.push({ ...row, ...(await pageFor(row, suite, setting)) });
  return result;
}

async function pageFor(
  { scenarioFile }: ViolationRow,
  suite: AnySuite,
  { pool, output, progress, modules }: Pick<RunContext, "pool" | "output" | "progress" | "modules">,
): Promise<Pick<ViolationRow, "page">> {
  if (scenarioFile === null) return {};
  const file = pagePathOf(scenarioFile);
  try {
    const failure = JSON.parse(readFileSync(scenarioFile, "utf8")) as Failure;
    const task = { suite: suite.name, scenario: failure.scenario };
    const format = { json: false, all: false, width: 0 };
    const page = await renderRunPage(
      { ...recordedRunOf(failure), title: scenarioFile, suite, modules, bug: null },
      {
        record: () => pool.run("record", task),
        story: async () => (await pool.run("retell", { ...task, recorded: "", format, tail: 0, file: null })).story,
      },
    );
    return output.write(file, page) ? { page: displayPath(file) } : {};
  } catch (error) {
    progress.say(`! ${displayPath(file)} could not be made: ${(error as Error).message}`);
    return {};
  }
}

/** What a failure file says about its run. */
export function recordedRunOf({ scenario, property, explanation, atUs, shrinking }: Failure) {
  const isShrunk = shrinking !== null && !shrinking.exhausted;
  return { scenario, isShrunk, violation: { property, explanation, atUs } };
}
