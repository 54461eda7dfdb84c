// The thread of `addons.ts`.
import { createRequire } from "node:module";
import { dirname, sep } from "node:path";
import { answerCalls } from "./blocking-thread.ts";

export interface Call {
  readonly file: string;
  readonly name: string;
  readonly args: readonly unknown[];
  readonly hasCallback: boolean;
}

/**
 * Returns the native addon that the module `file` loads, or undefined if it cannot be loaded. The module is loaded
 * first, because its package knows best where the addon is.
 */
function addonOf(file: string): Record<string, (...args: unknown[]) => unknown> | undefined {
  const load = createRequire(file);
  try {
    load(file);
  } catch {
    return undefined;
  }
  const path = Object.keys(load.cache).find((id) => id.endsWith(".node") && id.startsWith(dirname(file) + sep));
  return path === undefined ? undefined : load(path);
}

/**
 * Converts each Uint8Array in a value back to a Buffer, because a message between threads turns Buffers into
 * Uint8Arrays.
 */
function withBuffers(value: unknown): unknown {
  if (value instanceof Uint8Array) return Buffer.from(value);
  if (typeof value !== "object" || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([key, member]) => [key, withBuffers(member)]));
}

async function answer({ file, name, args, hasCallback }: Call): Promise<object> {
  const addon = addonOf(file);
  if (addon === undefined) return {};
  const call = (...more: unknown[]) => addon[name](...args.map(withBuffers), ...more);
  if (!hasCallback) return { value: await call() };
  return new Promise((resolve, reject) => {
    call((error: unknown, value: unknown) => (error ? reject(error) : resolve({ value })));
  });
}

answerCalls((call: Call) => answer(call).catch((error) => ({ error: String(error?.message ?? error) })));
