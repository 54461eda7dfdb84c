import { setImmediate } from "node:timers";
import type { AnySuite } from "../../engine/harness/suite/suite.ts";
import { inScope } from "../../engine/simulator/scope/index.ts";

/**
 * Runs `work`, which generates or runs scenarios, inside the scope. If a suite has async clients, it is called from
 * `setImmediate`, because such clients cannot run inside a promise job.
 */
export async function outsidePromiseJobs<T>(
  suites: AnySuite | readonly AnySuite[],
  work: () => T,
): Promise<Awaited<T>> {
  if (![suites].flat().some(({ hasAsyncClients }) => hasAsyncClients === true)) return await inScope(work);
  return await new Promise<T>((resolve) => setImmediate(() => resolve(Promise.try(() => inScope(work)))));
}
