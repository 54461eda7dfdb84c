import { setImmediate } from "node:timers";
import type { AnySuite } from "../engine/harness/suite.ts";

/** Does work that generates or runs scenarios of some suites, in a place where their async clients can run. */
export async function outsidePromiseJobs<T>(
  suites: AnySuite | readonly AnySuite[],
  work: () => T,
): Promise<Awaited<T>> {
  if (![suites].flat().some(({ hasAsyncClients }) => hasAsyncClients === true)) return await work();
  return await new Promise<T>((resolve, reject) =>
    setImmediate(() => {
      try {
        resolve(work());
      } catch (error) {
        reject(error);
      }
    }),
  );
}
