/** The short replay commands that a terminal gets. They name a failure file, and so work only on this machine. */
import { decodeVariant } from "../../engine/harness/edits/variant.ts";
import type { ViolationRow } from "../../engine/harness/results/result.ts";
import type { TextOptions } from "../../engine/reporters/screen/layout.ts";
import { isReadAtTerminal } from "../../os/ci.ts";
import { pathExists } from "../../os/own-files.ts";
import { readScenarioDocument } from "../files/document.ts";
import { commandLine, projectPath } from "../scenarios/failure-files.ts";
import { findModules } from "../scenarios/named-modules.ts";

/**
 * Returns the option of a text report that gives a terminal short replay commands. A log keeps those that need no file.
 *
 * @param findings the paths of the campaign's `--findings`
 */
export function replayOption(findings: readonly string[] = []): Pick<TextOptions, "replayOfFile"> {
  if (!isReadAtTerminal()) return {};
  const options = findings.flatMap((path) => ["--findings", projectPath(path)]);
  const replayOfFile = (row: ViolationRow) =>
    row.scenarioFile !== null && isSelfContained(row.scenarioFile)
      ? commandLine("replay", row.scenarioFile, ...options, ...(isUnshrunk(row) ? ["--shrink"] : []))
      : null;
  return { replayOfFile };
}

/** Whether the campaign has left the shrinking of a violation to its replay. A saved failure was shrunk earlier. */
export function isUnshrunk({ run, shrinkExecutions, shrinkStoppedBy }: ViolationRow): boolean {
  return shrinkStoppedBy === "interrupt" || (run !== null && shrinkExecutions === 0);
}

/** For safety, `replay` takes no checkout from a file, and no module outside the project. */
function isSelfContained(file: string): boolean {
  try {
    if (!pathExists(file)) return false;
    const document = readScenarioDocument(file);
    const { real } = decodeVariant((document.value as { modules?: string[] }).modules ?? []);
    const hasOwnSource = real.some(({ checkout, release }) => (checkout ?? release) !== undefined);
    return !hasOwnSource && findModules(document).errors.length === 0;
  } catch {
    // `report` may find another file in its place.
    return false;
  }
}
