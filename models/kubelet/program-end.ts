import { exitCodeOf, isEndless, isPause, sleepOf } from "../machinery/commands.ts";
import type { Container, Pod } from "../machinery/kinds/index.ts";
import { controllerOf } from "../machinery/meta.ts";
import { isSidecar } from "../machinery/pods.ts";
import type { ProgramEnd } from "../runtime/types.ts";

/** After how many seconds the programs of a pod exit; 0: never. And with which code [0]. */
const EXITS_AFTER = "exits.seatrial/after-seconds";
const EXIT_CODE = "exits.seatrial/code";

/**
 * What a pod says about the end of a program. Real programs decide it themselves; without any, this is what an ordinary one does that
 * is started in this way.
 *
 * @param readsCommands whether a command that never ends, or states its exit code, decides
 */
export function endOf(pod: Pod, container: Container, readsCommands = false): ProgramEnd {
  const { metadata, spec } = pod;
  if (isSidecar(container)) return {};
  if (spec.initContainers?.includes(container)) return { mustEnd: "init" };
  const { [EXITS_AFTER]: seconds, [EXIT_CODE]: code } = metadata.annotations ?? {};
  if (seconds !== undefined)
    return { ends: { afterUs: Math.round(Number(seconds) * 1_000_000) || 0, exitCode: Number(code) || 0 } };
  const words = [...(container.command ?? []), ...(container.args ?? [])];
  if (readsCommands) {
    if (isPause(container.image ?? "", words) || isEndless(words)) return { ends: { afterUs: 0, exitCode: 0 } };
    const exitCode = exitCodeOf(words);
    if (exitCode !== null) return { ends: { afterUs: sleepOf(words) || 1_000_000, exitCode } };
  }
  const isTask = controllerOf(pod)?.kind === "Job" || isCommandToRunOnce(spec, container);
  if (!isTask) return {};
  const sleepsUs = sleepOf(words);
  return { mustEnd: "job", ...(sleepsUs === 0 ? {} : { sleepsUs }) };
}

/** `kubectl run --restart=Never … -- COMMAND`. An image without a command is usually a server, and so is what has ports or probes. */
function isCommandToRunOnce({ restartPolicy = "Always" }: Pod["spec"], container: Container): boolean {
  const { command = [], args = [], ports = [], startupProbe, livenessProbe, readinessProbe } = container;
  const words = [...command, ...args];
  const isServer = ports.length > 0 || (startupProbe ?? livenessProbe ?? readinessProbe) !== undefined;
  return restartPolicy !== "Always" && words.length > 0 && !isServer && !isEndless(words);
}
