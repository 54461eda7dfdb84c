import process from "node:process";
import { getEnvironmentData, isMainThread, setEnvironmentData } from "node:worker_threads";

const computedHere = new Set<string>();

/**
 * Returns the value that a parent thread has computed under this name. If there is none, computes the value, and passes it
 * on to the worker threads that start later. It must be plain data.
 */
export function inheritOrCompute<T extends object>(name: string, compute: () => T): T {
  // The name may contain relative paths.
  const key = `${name} in ${process.cwd()}`;
  const inherited = isMainThread || computedHere.has(key) ? undefined : (getEnvironmentData(key) as T | undefined);
  if (inherited !== undefined) return inherited;
  const value = compute();
  computedHere.add(key);
  setEnvironmentData(key, value);
  return value;
}
