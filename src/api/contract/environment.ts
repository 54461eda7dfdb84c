/** The environment variables of the computer, as far as a simulation depends on them. */
import { isCalledByUser } from "./places.ts";
import { traps } from "./traps.ts";

export function environmentVariables(): Readonly<Record<string, string | undefined>> {
  return globalThis.process?.env ?? {};
}

export function workingDirectory(): string {
  return globalThis.process?.cwd?.() ?? "";
}

/** Returns the names of the variables that the user's machines read during a run. */
export function variablesReadIn(run: () => void): readonly string[] {
  const { process } = globalThis;
  const { env } = process;
  const names = new Set<string>();
  process.env = new Proxy(env, {
    get(target, name) {
      if (traps.isArmed && typeof name === "string" && !names.has(name) && isCalledByUser()) names.add(name);
      return Reflect.get(target, name);
    },
    set: (target, name, value) => Reflect.set(target, name, value),
  });
  try {
    run();
  } finally {
    process.env = env;
  }
  return [...names];
}
