import { createRequire } from "node:module";
import process from "node:process";

/**
 * Lists the public API of the real Node that runs seatrial. A realm compares its own API with this list to find out
 * which members it lacks.
 */

const require = createRequire(import.meta.url);

/**
 * Describes a member of one of real Node's modules or global objects: its kind and, for a constant, its value. The
 * sandbox uses this to create stand-ins for the members that it lacks.
 */
export type ApiMember =
  { readonly kind: "function" | "object" } | { readonly kind: "constant"; readonly value: unknown };

/** Calls `act` without the warnings about deprecated and experimental features that it causes. */
export function withoutWarnings<T>(act: () => T): T {
  const { emitWarning } = process;
  process.emitWarning = () => {};
  try {
    return act();
  } finally {
    process.emitWarning = emitWarning;
  }
}

/**
 * Node's globals beyond JavaScript's own. They are listed, because a test runner adds others to `globalThis`, and a
 * program must see the same ones wherever it runs.
 */
const GLOBALS = `CloseEvent Crypto CryptoKey ErrorEvent EventSource MessageEvent Navigator Performance PerformanceEntry
  PerformanceMark PerformanceMeasure PerformanceObserver PerformanceObserverEntryList PerformanceResourceTiming Storage
  SubtleCrypto navigator sessionStorage`.split(/\s+/);

/**
 * The members of Node's `process` object for which a simulated process gets stand-ins if it lacks them. They are listed
 * explicitly, because the real members differ between a main thread, a worker and a child process.
 */
const OF_PROCESS = [
  ..."addUncaughtExceptionCaptureCallback dlopen execve finalization kill openStdin report".split(" "),
  "setUncaughtExceptionCaptureCallback",
];

const known = new Map<string, ReadonlyMap<string, ApiMember>>();

/**
 * Returns the public members that a module or global object has in real Node.
 *
 * @param name a built-in module, `globalThis`, `performance` or `crypto.subtle`
 */
export function apiMembersOf(name: string): ReadonlyMap<string, ApiMember> {
  return known.getOrInsertComputed(name, () => new Map(withoutWarnings(() => listMembers(name))));
}

function listMembers(name: string): readonly (readonly [string, ApiMember])[] {
  // Classify these members by name instead of reading them, because some getters load large modules or open files.
  const listed = (of: object, keys: readonly string[], objects: RegExp) =>
    keys.filter((key) => key in of).map((key) => [key, { kind: objects.test(key) ? "object" : "function" }] as const);
  if (name === "globalThis") return listed(globalThis, GLOBALS, /^[a-z]/);
  if (name === "process") return listed(process, OF_PROCESS, /^(finalization|report)$/);
  const instance = name === "performance" ? performance : name === "crypto.subtle" ? crypto.subtle : null;
  const real = instance ?? require(`node:${name}`);
  const keys = instance === null ? Object.keys(real) : Object.keys(Object.getPrototypeOf(instance));
  return keys.map((key) => [key, describeMember(real[key])]);
}

function describeMember(value: unknown): ApiMember {
  if (typeof value === "function") return { kind: "function" };
  return typeof value === "object" && value !== null ? { kind: "object" } : { kind: "constant", value };
}
