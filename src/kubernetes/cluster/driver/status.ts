import type { Pod } from "../../../../models/machinery/kinds/index.ts";
import { isPodReady } from "../../../../models/machinery/pods.ts";

/** A level of health. `part`: degraded; `leaving`: being deleted, or finished. */
export type Tone = "good" | "part" | "bad" | "leaving";

export function toneOfShare(share: number): Tone {
  return share >= 1 ? "good" : share > 0 ? "part" : "bad";
}

/**
 * Classifies the health of a pod; all other code should use this function. `succeeded` is separate because such a pod
 * is not ready, yet nothing is wrong with it.
 */
export function podHealth(pod: Pod): "ready" | "unready" | "succeeded" | "failed" {
  const phase = pod.status?.phase;
  return phase === "Succeeded" ? "succeeded" : phase === "Failed" ? "failed" : isPodReady(pod) ? "ready" : "unready";
}
