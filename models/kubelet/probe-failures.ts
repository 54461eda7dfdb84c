import type { Pod } from "../machinery/kinds/index.ts";
import type { ProbeFailures } from "../runtime/types.ts";

/** When the probes of a pod's containers fail, in seconds after their first start: `2-5,7-8.5`. */
const FAIL_SECONDS = "probes.seatrial/fail-seconds";

/** What a pod says about the probes of a container with this restart count. A restart ends the failures. */
export function probeFailuresOf({ metadata }: Pod, attempt: number): ProbeFailures {
  const spans = metadata.annotations?.[FAIL_SECONDS];
  if (spans === undefined || attempt > 0) return {};
  const probesFail = [...spans.matchAll(/(\d+(?:\.\d+)?)-(\d+(?:\.\d+)?)/g)].map(([, from, to]) => ({
    fromUs: Math.round(Number(from) * 1_000_000),
    toUs: Math.round(Number(to) * 1_000_000),
  }));
  return { probesFail };
}
