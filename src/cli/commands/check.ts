import process from "node:process";
import { referenceLines } from "../../engine/checkers/decide.ts";
import { type CheckCommandOptions, checkManifests } from "../../kubernetes/check/command/check.ts";
import { renderFix } from "../../kubernetes/check/fix/report.ts";
import { renderIncidents, renderSteadyState } from "../../kubernetes/check/render.ts";
import { renderRisks, renderSummary, renderUnmet, renderVerdict } from "../../kubernetes/check/report/summary.ts";
import { displayPath } from "../../os/files.ts";
import { manualPath } from "../../runner/files/project.ts";
import { Progress } from "../../runner/workers/progress.ts";
import { EXIT, type ExitStatus } from "../exit.ts";
import { colorsFor } from "../paint.ts";

/** Reports the outages that incidents would cause with these manifests. */
export async function checkCommand(paths: readonly string[], options: CheckCommandOptions): Promise<ExitStatus> {
  const { stdout } = process;
  const progress = new Progress();
  const paint = colorsFor(stdout);
  const result = await checkManifests(
    paths,
    options,
    (state) => options.verbose === true && stdout.write(renderSteadyState(state, paint)),
    (incident, target) => progress.begin(`${incident}: ${target}`),
  );
  const { verdict, fix, incidents } = result;
  progress.clear();
  if (options.verbose === true) stdout.write(`${renderIncidents(result, paint)}${renderRisks(result, paint)}\n`);
  else stdout.write(renderSummary(result, paint));
  if (fix !== undefined) stdout.write(renderFix(fix, incidents, options.patches, paint));
  if (options.html !== undefined) stdout.write(`Open it in a browser: ${displayPath(options.html)}\n`);
  for (const line of referenceLines(manualPath(), verdict, result.gate.unmet)) stdout.write(`${line}\n`);
  stdout.write(renderUnmet(result) + renderVerdict(result, paint));
  return { holds: EXIT.holds, violated: EXIT.violated, unknown: EXIT.undecided }[verdict];
}
