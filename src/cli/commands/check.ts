import process from "node:process";
import { type CheckCommandOptions, checkManifests } from "../../kubernetes/check/command/check.ts";
import { renderFix } from "../../kubernetes/check/fix/report.ts";
import { renderIncidents } from "../../kubernetes/check/render.ts";
import { renderObjects, renderRisks, renderSummary, renderVerdict } from "../../kubernetes/check/report/summary.ts";
import { displayPath } from "../../os/files.ts";
import { EXIT, type ExitStatus } from "../exit.ts";
import { colorsFor } from "../paint.ts";

const CLEAR_LINE = "\r\u001b[2K";

/** Reports the outages that incidents would cause with these manifests. */
export async function checkCommand(paths: readonly string[], options: CheckCommandOptions): Promise<ExitStatus> {
  const { stdout, stderr } = process;
  const paint = colorsFor(stdout);
  const result = await checkManifests(
    paths,
    options,
    (state) => options.verbose === true && stdout.write(renderObjects(state, paint)),
    (incident, target) => stderr.isTTY && stderr.write(`${CLEAR_LINE}${incident}: ${target}`),
  );
  const { verdict, fix, incidents } = result;
  if (stderr.isTTY) stderr.write(CLEAR_LINE);
  if (options.verbose === true) stdout.write(`${renderIncidents(result, paint)}${renderRisks(result, paint)}\n`);
  else stdout.write(renderSummary(result, paint));
  if (fix !== undefined) stdout.write(renderFix(fix, incidents, options.patches, paint));
  if (options.html !== undefined) stdout.write(`Open it in a browser: ${displayPath(options.html)}\n`);
  stdout.write(renderVerdict(result, paint));
  return { holds: EXIT.holds, violated: EXIT.violated, unknown: EXIT.undecided }[verdict];
}
