// What a program finds in `globalThis`, and what is not JavaScript's own.
({ host, requireModule, importModule, binding, carry, print, process, gaps, messaging }) => {
  const { inspecting } = host;
  const timers = requireModule("timers");
  for (const name of ["setTimeout", "setInterval", "setImmediate"]) {
    const real = timers[name];
    const carrying = (fn, ...args) => real(carry(fn), ...args);
    timers[name] = Object.defineProperties(carrying, Object.getOwnPropertyDescriptors(real));
  }
  const { setTimeout, clearTimeout, setInterval, clearInterval, setImmediate, clearImmediate } = timers;
  const { AbortController, AbortSignal } = requireModule("internal/abort_controller");
  const { Event, EventTarget, CustomEvent } = requireModule("internal/event_target");

  const say = (...args) => print(`${inspecting.format(...args)}\n`);
  const nothing = () => {};
  const console = {
    ...Object.fromEntries(
      ["log", "info", "warn", "error", "debug", "trace", "table", "dir", "group", "groupCollapsed"].map((name) => [
        name,
        say,
      ]),
    ),
    assert: (holds, ...args) => void (holds || say("Assertion failed", ...args)),
    ...Object.fromEntries(
      [
        "groupEnd",
        "time",
        "timeEnd",
        "timeLog",
        "count",
        "countReset",
        "clear",
        "profile",
        "profileEnd",
        "timeStamp",
      ].map((name) => [name, nothing]),
    ),
  };
  const { now } = binding.bindings.performance;
  const performance = {
    now,
    timeOrigin: 0,
    mark: nothing,
    measure: nothing,
    markResourceTiming: nothing,
    getEntries: () => [],
    getEntriesByName: () => [],
    getEntriesByType: () => [],
    clearMarks: nothing,
    clearMeasures: nothing,
    timerify: (fn) => fn,
    eventLoopUtilization: () => ({ idle: 0, active: 0, utilization: 0 }),
  };

  Object.assign(globalThis, {
    process,
    setTimeout,
    clearTimeout,
    setInterval,
    clearInterval,
    setImmediate,
    clearImmediate,
    AbortController,
    AbortSignal,
    Event,
    EventTarget,
    CustomEvent,
    ...messaging({ host, Event, EventTarget }),
    queueMicrotask: (fn) => void Promise.resolve().then(carry(fn)),
    performance: gaps.complete("performance", performance),
    console,
    fetch: (input, init) => requireModule("internal/deps/undici/undici").fetch(input, init),
    // The bundler puts a call of this in the place of a module that nobody has installed.
    $absent(name) {
      throw Object.assign(new Error(`Cannot find module '${name}'`), { code: "MODULE_NOT_FOUND" });
    },
    // And of this in the place of `import.meta`, `__dirname` and `__filename`.
    $$meta: (filename, main) => ({
      url: host.url.pathToFileURL(filename).href,
      filename,
      dirname: host.path.dirname(filename),
      main,
      resolve: gaps.stub("import.meta.resolve"),
    }),
    // And of this in the place of a native addon.
    $unsupported: gaps.unsupported,
    // It makes a call of this out of each import() that is left in the bundle.
    async $import(name) {
      if (String(name).startsWith("node:") && !host.isBuiltin(name))
        throw Object.assign(new Error(`No such built-in module: ${name}`), { code: "ERR_UNKNOWN_BUILTIN_MODULE" });
      if (!host.isBuiltin(name)) gaps.unsupported("import() of a computed path");
      return { ...importModule(name), default: importModule(name), __proto__: importModule(name) };
    },
  });
  const { defineLazyProperties } = binding.bindings.util;
  const isInNode = (name) => host.membersOf("globalThis").has(name);
  const events = ["CloseEvent", "ErrorEvent", "EventSource", "MessageEvent"].filter(isInNode);
  const ofUndici = ["Headers", "Request", "Response", "FormData", "WebSocket", ...events];
  defineLazyProperties(globalThis, "internal/deps/undici/undici", ofUndici, false);
  const ofStreams = [
    "ReadableStream",
    "WritableStream",
    "TransformStream",
    "ByteLengthQueuingStrategy",
    "CountQueuingStrategy",
    "TextDecoderStream",
    "TextEncoderStream",
    "CompressionStream",
    "DecompressionStream",
    "ReadableByteStreamController",
    "ReadableStreamBYOBReader",
    "ReadableStreamBYOBRequest",
    "ReadableStreamDefaultController",
    "ReadableStreamDefaultReader",
    "TransformStreamDefaultController",
    "WritableStreamDefaultController",
    "WritableStreamDefaultWriter",
  ];
  defineLazyProperties(globalThis, "stream/web", ofStreams, false);
  Object.defineProperty(globalThis, "crypto", { configurable: true, value: requireModule("crypto").webcrypto });
  defineLazyProperties(globalThis, "perf_hooks", ["PerformanceObserver"], false);
  defineLazyProperties(console, "internal/console/constructor", ["Console"], false);
  if (isInNode("navigator"))
    globalThis.navigator = {
      hardwareConcurrency: 1,
      language: "en-US",
      languages: ["en-US"],
      platform: "Linux x86_64",
      userAgent: `Node.js/${Number.parseInt(host.versions.node, 10)}`,
      locks: gaps.unavailable("navigator.locks"),
    };
  gaps.complete("globalThis", globalThis);
};
