import type { Bindings } from "./bindings.ts";
import { type Callback, type Host, type Later, type Members, nothing, type RequireModule, underNames } from "./host.ts";
import type { Process, Runtime } from "./process.ts";

/** See `globals.ts`. */
declare function $absent(name: string): never;

/** Node's modules. Most are evaluated here from Node's own sources. Pure and synchronous ones are the host's. */
export function createModules(
  host: Host,
  { clock, gaps }: Runtime,
  { internalBinding, privateSymbols, isolateSymbols }: Bindings,
  { process, dns, random, later }: { process: Process; dns: { promises: object }; random(): number; later: Later },
) {
  const { library } = host;
  const { unavailable, partial } = gaps;
  const modules = new Map<string, { exports: unknown }>();

  const asyncHooks = () => ({
    getHookArrays: () => [[], {}],
    ...underNames("enabledHooksExist initHooksExist destroyHooksExist hasAsyncIdStack", () => false),
    defaultTriggerAsyncIdScope: (_id: number, fn: Callback, ...args: unknown[]): unknown =>
      Reflect.apply(fn, null, args),
    ...underNames("getDefaultTriggerAsyncId getOrSetAsyncId newAsyncId executionAsyncId", () => 1),
    ...underNames("emitInit emitBefore emitAfter emitDestroy", nothing),
    symbols: {
      async_id_symbol: Symbol("async_id"),
      trigger_async_id_symbol: Symbol("trigger_async_id"),
      owner_symbol: isolateSymbols.owner_symbol,
    },
  });

  const OPTIONS: Members = {
    "--max-http-header-size": 16384,
    "--network-family-autoselection": false,
    "--network-family-autoselection-attempt-timeout": 250,
    "--unhandled-rejections": "throw",
  };

  /** Some packages make one only to get at classes of Node that they may need later. */
  class TLSSocket {
    _handle = { _parentWrap: new (class JSStreamSocket {})() };
  }

  /** A connection by TLS is a plain one, on which every certificate is valid: simulated hosts have nothing to hide. */
  function connectSecurely(...args: unknown[]) {
    const done = typeof args.at(-1) === "function" ? (args.pop() as Callback) : undefined;
    const names = ["port", "host"];
    const given = args.map((arg) => (typeof arg === "object" ? arg : { [names.shift()!]: arg }));
    const socket = requireModule("net").connect(Object.assign({}, ...given, { path: undefined }));
    const ofTls = { encrypted: true, authorized: true, alpnProtocol: false, getPeerCertificate: () => ({}) };
    Object.assign(socket, ofTls);
    if (done) socket.once("secureConnect", done);
    socket.once("connect", () => socket.emit("secureConnect"));
    return socket;
  }

  class PerformanceObserver {
    observe() {}
    disconnect() {}
  }

  const eventLoopDelay = { enable: nothing, disable: nothing, reset: nothing, mean: 0, max: 0, min: 0 };

  function crypto() {
    const made = host.crypto(random, later, clock.readWallMs);
    const { digest } = made.webcrypto.subtle;
    // The promise must be made in this realm. One that is made outside settles too late.
    const subtle = partial("crypto.subtle", { digest: async (...args: Parameters<typeof digest>) => digest(...args) });
    Object.assign(made.webcrypto, { subtle });
    return Object.assign(made, { subtle });
  }

  /** The host's functions would start a relative path at the directory of the real process. */
  function path() {
    const { posix } = host.path;
    const resolve = (...parts: string[]) => posix.resolve(process.cwd(), ...parts);
    const relative = (from: string, to: string) => posix.relative(resolve(from), resolve(to));
    const made = { ...posix, resolve, relative };
    return Object.assign(made, { posix: made });
  }

  function pathToFileURL(file: string, options?: object) {
    const isRelative = typeof file === "string" && !file.startsWith("/");
    return host.url.pathToFileURL(isRelative ? `${process.cwd()}/${file}` : file, options);
  }

  /** Its modules are not in the bundle: they come from the program's installation. */
  function createRequire(from: string | URL) {
    const path = String(from).startsWith("file:") ? host.url.fileURLToPath(String(from)) : String(from);
    const requireHere = (name: string) =>
      host.isBuiltin(name) ? requireModule(name) : host.loadFile(host.resolveFile(name, path) ?? $absent(name));
    return Object.assign(requireHere, { resolve: (name: string) => name });
  }

  /** Modules that are not evaluated from Node's sources. */
  const given: Record<string, () => unknown> = {
    buffer: () => host.buffer,
    "internal/buffer": () => ({
      FastBuffer: function FastBuffer(...args: [] | [ArrayBuffer, number?, number?]) {
        return args.length === 0 ? Buffer.alloc(0) : Buffer.from(...args);
      },
    }),
    path,
    "path/posix": () => requireModule("path"),
    url: () => ({ ...host.url, pathToFileURL }),
    querystring: () => host.querystring,
    string_decoder: () => host.string_decoder,
    punycode: () => host.punycode,
    "internal/util/inspect": () => host.inspecting,
    "internal/util/types": () => host.types,
    "internal/util/colors": () => ({ shouldColorize: () => false, refresh() {} }),
    "internal/url": () => ({
      ...host.url,
      pathToFileURL,
      isURL: (it?: Members) => Boolean(it?.href && it.protocol && it.path === undefined),
      toPathIfFileURL: (it: unknown) => (it instanceof URL ? host.url.fileURLToPath(it) : it),
    }),
    // The source of a failed assertion is in the bundle, which is not on the simulated disk.
    "internal/errors/error_source": () => ({ getErrorSourceExpression: () => "…", getErrorSourceLocation: nothing }),
    "internal/encoding": () => ({ TextEncoder, TextDecoder }),
    "internal/options": () => ({ getOptionValue: (name: string) => OPTIONS[name] }),
    os: () => host.os(host.id),
    crypto,
    console: () => globalThis.console,
    dns: () => partial("dns", { ...dns, promises: requireModule("dns/promises") }),
    "dns/promises": () => partial("dns/promises", dns.promises),
    "fs/promises": () => requireModule("fs").promises,
    async_hooks: () => host.asyncHooks,
    "internal/async_hooks": asyncHooks,
    "internal/perf/observe": () => ({ hasObserver: () => false, startPerf: nothing, stopPerf: nothing }),
    "internal/bootstrap/realm": () => ({
      BuiltinModule: {
        exists: host.isBuiltin,
        canBeRequiredByUsers: () => true,
        normalizeRequirableId: (name: string) => name,
      },
    }),
    perf_hooks: () =>
      partial("perf_hooks", {
        performance: globalThis.performance,
        PerformanceObserver,
        monitorEventLoopDelay: () => ({ ...eventLoopDelay, percentile: () => 0 }),
      }),
    module: () =>
      partial("module", {
        builtinModules: [],
        isBuiltin: host.isBuiltin,
        createRequire,
        enableCompileCache: () => ({ status: 3 }),
        findSourceMap: nothing,
        syncBuiltinESMExports: nothing,
      }),
    tty: () => ({ isatty: () => false, ReadStream: class {}, WriteStream: class {} }),
    cluster: () =>
      partial("cluster", {
        isPrimary: true,
        isMaster: true,
        isWorker: false,
        ...underNames("on once off", nothing),
        workers: {},
      }),
    worker_threads: () =>
      partial("worker_threads", {
        isMainThread: true,
        threadId: 0,
        parentPort: null,
        workerData: null,
        MessageChannel: globalThis.MessageChannel,
        MessagePort: globalThis.MessagePort,
        markAsUncloneable() {},
        BroadcastChannel: globalThis.BroadcastChannel,
      }),
    tls: () => unavailable("tls", { TLSSocket, connect: connectSecurely, rootCertificates: [] }),
    vm: () => host.vm,
    v8: () =>
      partial("v8", {
        getHeapSpaceStatistics: () => [],
        startupSnapshot: unavailable("v8.startupSnapshot", { isBuildingSnapshot: () => false }),
        getHeapStatistics: () => ({ heap_size_limit: 1e9, used_heap_size: 1e7, total_heap_size: 2e7 }),
      }),
  };

  const ABSENT = "child_process ffi http2 inspector inspector/promises quic repl sea sqlite test trace_events wasi";
  for (const name of ABSENT.split(" ")) given[name] = () => unavailable(name);

  const primordials = {};
  library["internal/per_context/primordials"]({}, primordials, privateSymbols, isolateSymbols);

  /** How many modules of the library are being loaded, one within the other. */
  let loading = 0;

  const requireModule = ((wanted: string) => {
    const name = wanted.replace(/^node:/, "");
    if (modules.has(name)) return modules.get(name)!.exports;
    if (!given[name] && !library[name]) gaps.unsupported(`Node's module ${name}`);
    const module = { exports: {} as unknown, id: name };
    modules.set(name, module);
    loading++;
    try {
      if (given[name]) module.exports = given[name]();
      else library[name](module.exports, requireModule, module, process, internalBinding, primordials);
    } catch (error) {
      modules.delete(name);
      // All of Node's modules load in Node.
      host.reportGap(`Node's module ${name} (${(error as Error | null)?.message})`);
      throw error;
    } finally {
      loading--;
    }
    return module.exports;
  }) as RequireModule;

  return { requireModule, isLoading: () => loading > 0 };
}
