import { ENDLESS_IMAGE, JOB_IMAGE, MISSING_IMAGE } from "./nodes.ts";
import type { WorldSpec } from "./types.ts";

/** A timeout that is longer than faults usually hold a message back. */
const LONG_TIMEOUT_MS = 120_000;

/**
 * Returns the whole cluster that a world stands for, as the field `system` of a scenario.
 *
 * @param jobMs how long the programs of Jobs run
 * @param timeoutMs the timeout of requests
 */
export function clusterOf({ controllers, settings, nodes = 1 }: WorldSpec, jobMs = 1000, timeoutMs = LONG_TIMEOUT_MS) {
  const enabled = { ...Object.fromEntries(controllers.map((name) => [name, {}])), ...settings };
  // A pod that is deleted fails, as it does in a small world.
  const images = [
    { image: `${MISSING_IMAGE}*`, pullFails: true },
    { image: `${JOB_IMAGE}*`, exitsAfterMs: jobMs, ignoresSigterm: true },
    { image: `${ENDLESS_IMAGE}*`, ignoresSigterm: true },
  ];
  const client = { requestTimeoutMs: timeoutMs, pingAfterMs: LONG_TIMEOUT_MS };
  return { masters: 1, nodes, images, config: { controllers: enabled, client } };
}
