// The thread of `addons.ts`.
import { createRequire } from "node:module";
import { dirname, sep } from "node:path";
import { type MessagePort, workerData } from "node:worker_threads";

interface Call {
  readonly file: string;
  readonly name: string;
  readonly args: readonly unknown[];
  readonly hasCallback: boolean;
}

const { port, done } = workerData as { port: MessagePort; done: Int32Array };

/** The package itself knows best where its addon is. */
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

/** A message turns each buffer into a Uint8Array. */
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

port.on("message", async (call: Call) => {
  port.postMessage(await answer(call).catch((error) => ({ error: String(error?.message ?? error) })));
  Atomics.store(done, 0, 1);
  Atomics.notify(done, 0);
});
