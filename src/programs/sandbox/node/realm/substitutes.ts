import { type Callback, type Host, type Later, type Members, nothing } from "./host.ts";
import type { Runtime } from "./process.ts";
import { createTransports } from "./transports.ts";

/**
 * Native addons that only speed up another package. That package has an equivalent JavaScript implementation, and uses
 * it if the addon is missing.
 */
const ACCELERATORS = "bufferutil utf-8-validate msgpackr-extract cbor-extract cpu-features".split(" ");

/** Packages that add loader features which the simulator's loader already has: TypeScript, `paths` and source maps. */
const HOOKS =
  `source-map-support/register source-map-support/register.js ts-node/register ts-node/register/transpile-only
  tsconfig-paths/register tsconfig-paths/register.js tsx tsx/cjs tsx/esm esbuild-register @swc-node/register`.split(
    /\s+/,
  );

/**
 * The native addons whose functions are pure, and whether each function answers synchronously or later. They are pure
 * because their packages take salts from `node:crypto`.
 */
const PURE_ADDONS: Readonly<Record<string, Readonly<Record<string, "atOnce" | "later">>>> = {
  argon2: { hash: "later" },
  bcrypt: {
    gen_salt: "later",
    encrypt: "later",
    compare: "later",
    gen_salt_sync: "atOnce",
    encrypt_sync: "atOnce",
    compare_sync: "atOnce",
    get_rounds: "atOnce",
  },
};

/**
 * Provides substitutes for modules that would reach outside the realm. Returns a lookup function, which takes an import
 * specifier and the path of the importing module. The lookup returns a function that loads the substitute, or undefined
 * if there is none.
 */
export function createSubstitutes(
  host: Host,
  runtime: Runtime,
  later: Later,
  importFile: (url: string) => Promise<object>,
): (request: string, from: string) => (() => unknown) | undefined {
  const packageOf = (path: string) => /^.*\/node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(path)?.[1];

  /**
   * Returns a stand-in for an unsupported native addon. It fails only when it is called, because many packages load an
   * addon and never use it.
   */
  function refusedAddon(name: string): unknown {
    const addon: unknown = new Proxy(runtime.gaps.stub(`the native addon ${name}`), {
      get: (target, key) =>
        key === "prototype" ? target.prototype : typeof key === "symbol" || key === "then" ? undefined : addon,
    });
    return addon;
  }

  function pureFunction(from: string, name: string, answers: string): Callback {
    const call = (args: unknown[], hasCallback: boolean) => {
      const { value, error } = host.callAddon(from, name, args, hasCallback);
      if (error !== undefined) throw new Error(error);
      if (value === undefined)
        runtime.gaps.unsupported(`the native addon of ${packageOf(from)}, which is not built here`);
      return value;
    };
    if (answers === "atOnce") return (...args) => call(args, false);
    // Node does the work in a thread, and answers in a later turn.
    return (...args) => {
      const done = typeof args.at(-1) === "function" ? (args.pop() as Callback) : null;
      const result = new Promise((resolve) => later(() => resolve(undefined))).then(() => call(args, done !== null));
      return done === null ? result : void result.then((value) => done(undefined, value), done);
    };
  }

  function addonOf(from: string): unknown {
    const name = packageOf(from);
    if (name === undefined || !Object.hasOwn(PURE_ADDONS, name)) return refusedAddon(`of ${name ?? from}`);
    const functions = Object.entries(PURE_ADDONS[name]);
    return Object.fromEntries(functions.map(([key, answers]) => [key, pureFunction(from, key, answers)]));
  }

  let transports: ReturnType<typeof createTransports> | undefined;
  function transportsOnce() {
    transports ??= createTransports(runtime, importFile);
    return transports;
  }

  const finder = (from: string) => () => addonOf(from);
  const preGyp = () => ({ find: () => "addon.node" });
  const byRequest = new Map<string, (from: string) => unknown>([
    ["node-gyp-build", finder],
    ["node-gyp-build-optional-packages", finder],
    ["bindings", finder],
    ["@mapbox/node-pre-gyp", preGyp],
    ["node-pre-gyp", preGyp],
    ["source-map-support", (): Members => ({ install: nothing })],
    ["thread-stream", () => transportsOnce().ThreadStream],
  ]);
  for (const name of HOOKS) byRequest.set(name, () => ({}));
  for (const name of ACCELERATORS)
    byRequest.set(name, () => {
      throw Object.assign(new Error(`Cannot find module '${name}'`), { code: "MODULE_NOT_FOUND" });
    });

  return (request, from) => {
    if (request.endsWith(".node")) return () => addonOf(from);
    if (request.endsWith("worker_threads") && packageOf(from) === "pino-abstract-transport")
      return () => transportsOnce().workerThreads;
    const make = byRequest.get(request);
    return make && (() => make(from));
  };
}
