import { getEnvironmentData, isMainThread, setEnvironmentData } from "node:worker_threads";

const computedHere = new Set<string>();

/**
 * Returns the value that a parent thread has computed for this key. If there is none, computes the value, and passes it
 * on to the worker threads that start later. It must be plain data.
 */
export function inheritOrCompute<T extends object>(key: string, compute: () => T): T {
  const inherited = isMainThread || computedHere.has(key) ? undefined : (getEnvironmentData(key) as T | undefined);
  if (inherited !== undefined) return inherited;
  const value = compute();
  computedHere.add(key);
  setEnvironmentData(key, value);
  return value;
}
