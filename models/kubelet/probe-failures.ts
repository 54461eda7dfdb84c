import type { Pod } from "../machinery/kinds/index.ts";
import type { ProbeFailures } from "../runtime/types.ts";

/**
 * The pod annotation that says when the probes of the pod's containers fail, in seconds after their first start, for
 * example `2-5,7-8.5`.
 */
const FAIL_SECONDS = "probes.seatrial/fail-seconds";

/**
 * Returns the periods in which a container's probes fail, according to the pod's annotation. `attempt` is the restart
 * count: the probes of a restarted container do not fail.
 */
export function probeFailuresOf({ metadata }: Pod, attempt: number): ProbeFailures {
  const spans = metadata.annotations?.[FAIL_SECONDS];
  if (spans === undefined || attempt > 0) return {};
  const probesFail = [...spans.matchAll(/(\d+(?:\.\d+)?)-(\d+(?:\.\d+)?)/g)].map(([, from, to]) => ({
    fromUs: Math.round(Number(from) * 1_000_000),
    toUs: Math.round(Number(to) * 1_000_000),
  }));
  return { probesFail };
}
