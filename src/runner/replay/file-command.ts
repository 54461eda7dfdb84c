import { existsSync } from "node:fs";
import type { ViolationRow } from "../../engine/harness/results/result.ts";
import type { TextOptions } from "../../engine/reporters/screen/layout.ts";
import { isReadAtTerminal } from "../../os/ci.ts";
import { commandLine } from "../failure-files.ts";
import { readScenarioDocument } from "../loader/document.ts";
import { modulesNamedIn } from "../loader/scenarios.ts";

/** Returns the option of a text report that gives a terminal short replay commands. A log keeps those that need no file. */
export function replayOption(): Pick<TextOptions, "replayOfFile"> {
  return isReadAtTerminal() ? { replayOfFile } : {};
}

function replayOfFile({ scenarioFile: file, shrinkExecutions, shrinkStoppedBy }: ViolationRow): string | null {
  if (file === null || !existsSync(file)) return null;
  try {
    const { modules = [], replay } = readScenarioDocument(file).value as { modules?: string[]; replay: string };
    // For safety, `replay` takes only the project's own modules from a file. The file's command names the others.
    const command = modulesNamedIn(file).length === modules.length ? commandLine("replay", file) : replay;
    return shrinkExecutions === 0 || shrinkStoppedBy === "interrupt" ? `${command} --shrink` : command;
  } catch {
    // `report` may find another file in its place.
    return null;
  }
}
