// Node's modules. Most are evaluated here from Node's own sources. Those that are pure and synchronous are the host's.
({ id, host, library, process, binding, clock, random, later, dns, gaps }) => {
  const { unavailable, partial } = gaps;
  const { internalBinding, privateSymbols, isolateSymbols } = binding;
  const modules = new Map();
  /** Finds and loads files of the program; the realm sets both. */
  const loader = { resolve: null, load: null };
  const nothing = () => {};

  const asyncHooks = () => ({
    getHookArrays: () => [[], {}],
    enabledHooksExist: () => false,
    initHooksExist: () => false,
    destroyHooksExist: () => false,
    hasAsyncIdStack: () => false,
    defaultTriggerAsyncIdScope: (_id, fn, ...args) => Reflect.apply(fn, null, args),
    getDefaultTriggerAsyncId: () => 1,
    getOrSetAsyncId: () => 1,
    newAsyncId: () => 1,
    executionAsyncId: () => 1,
    emitInit: nothing,
    emitBefore: nothing,
    emitAfter: nothing,
    emitDestroy: nothing,
    symbols: {
      async_id_symbol: Symbol("async_id"),
      trigger_async_id_symbol: Symbol("trigger_async_id"),
      owner_symbol: isolateSymbols.owner_symbol,
    },
  });

  const OPTIONS = {
    "--max-http-header-size": 16384,
    "--network-family-autoselection": false,
    "--network-family-autoselection-attempt-timeout": 250,
    "--unhandled-rejections": "throw",
  };

  /** Some packages make one only to get at classes of Node that they may need later. */
  class TLSSocket {
    _handle = { _parentWrap: new (class JSStreamSocket {})() };
  }

  /**
   * Simulated hosts have nothing to hide from each other: a connection by TLS is a plain one, on which every certificate is valid.
   */
  function connectSecurely(...args) {
    const done = typeof args.at(-1) === "function" ? args.pop() : undefined;
    const names = ["port", "host"];
    const options = Object.assign({}, ...args.map((arg) => (typeof arg === "object" ? arg : { [names.shift()]: arg })));
    const socket = requireModule("net").connect({ ...options, path: undefined });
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
    made.subtle = partial("crypto.subtle", { digest: async (...args) => digest(...args) });
    made.webcrypto.subtle = made.subtle;
    return made;
  }

  /** The host's functions would start a relative path at the directory of the real process. */
  function path() {
    const { posix } = host.path;
    const resolve = (...parts) => posix.resolve(process.cwd(), ...parts);
    const made = { ...posix, resolve, relative: (from, to) => posix.relative(resolve(from), resolve(to)) };
    return Object.assign(made, { posix: made });
  }

  function pathToFileURL(file, options) {
    const isRelative = typeof file === "string" && !file.startsWith("/");
    return host.url.pathToFileURL(isRelative ? `${process.cwd()}/${file}` : file, options);
  }

  /** What it loads is not in the bundle, and comes from the program's installation. */
  function createRequire(from) {
    const path = String(from).startsWith("file:") ? host.url.fileURLToPath(String(from)) : String(from);
    const requireHere = (name) =>
      host.isBuiltin(name) ? requireModule(name) : loader.load(loader.resolve(name, path) ?? $absent(name));
    return Object.assign(requireHere, { resolve: (name) => name });
  }

  /** Modules that are not evaluated from Node's sources. */
  const given = {
    buffer: () => host.buffer,
    "internal/buffer": () => ({
      FastBuffer: function FastBuffer(...args) {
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
      isURL: (it) => Boolean(it?.href && it.protocol && it.path === undefined),
      toPathIfFileURL: (it) => (it instanceof URL ? host.url.fileURLToPath(it) : it),
    }),
    // The source of a failed assertion is in the bundle, which is not on the simulated disk.
    "internal/errors/error_source": () => ({ getErrorSourceExpression: () => "…", getErrorSourceLocation: nothing }),
    "internal/encoding": () => ({ TextEncoder, TextDecoder }),
    "internal/options": () => ({ getOptionValue: (name) => OPTIONS[name] }),
    os: () => host.os(id),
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
        normalizeRequirableId: (name) => name,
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
        on() {},
        once() {},
        off() {},
        workers: {},
      }),
    worker_threads: () =>
      partial("worker_threads", {
        isMainThread: true,
        threadId: 0,
        parentPort: null,
        workerData: null,
        MessageChannel,
        MessagePort,
        markAsUncloneable() {},
        BroadcastChannel,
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

  function requireModule(wanted) {
    const name = wanted.replace(/^node:/, "");
    if (modules.has(name)) return modules.get(name).exports;
    if (!given[name] && !library[name]) gaps.unsupported(`Node's module ${name}`);
    const module = { exports: {}, id: name };
    modules.set(name, module);
    loading++;
    try {
      if (given[name]) module.exports = given[name]();
      else library[name](module.exports, requireModule, module, process, internalBinding, primordials);
    } catch (error) {
      modules.delete(name);
      // All of Node's modules load in Node.
      host.reportGap(`Node's module ${name} (${error?.message})`);
      throw error;
    } finally {
      loading--;
    }
    return module.exports;
  }

  return { requireModule, loader, isLoading: () => loading > 0 };
};
