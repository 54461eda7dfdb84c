import process from "node:process";
import { displayPath } from "../../cluster/manifests/files.ts";
import { type CheckCommandOptions, checkManifests } from "../../runner/outages/check.ts";
import { renderFix } from "../../tools/outages/fix/report.ts";
import { renderIncidents, renderSteadyState } from "../../tools/outages/render.ts";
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
    (state) => stdout.write(renderSteadyState(state, paint)),
    (incident, target) => stderr.isTTY && stderr.write(`${CLEAR_LINE}${incident}: ${target}`),
  );
  const { verdict, fix, incidents } = result;
  if (stderr.isTTY) stderr.write(CLEAR_LINE);
  stdout.write(renderIncidents(result, paint));
  if (fix !== undefined) stdout.write(renderFix(fix, incidents, options.patches, paint));
  if (verdict === "unknown") stdout.write("Nothing that could be simulated has pods, so there is no verdict.\n");
  if (options.html !== undefined) stdout.write(`Open it in a browser: ${displayPath(options.html)}\n`);
  return { holds: EXIT.holds, violated: EXIT.violated, unknown: EXIT.undecided }[verdict];
}
