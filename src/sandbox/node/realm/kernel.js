// The operating system and the event loop of one simulated process. Node's own library runs on it: streams, events, timers, net,
// http, fs, fetch. It is evaluated in the realm of the process, and makes one step out of one input.
({ id, seed, timerSlackMs, peers, services, env, library, drain, host, parts }) => {
  const { clock, random, stacks } = parts.clock({ seed, host });
  const gaps = parts.gaps({ host });
  /** The effects of this step. */
  let effects = [];
  /** Lines that the program has printed in this step. */
  let printed = [];
  let exitCode = null;
  /** How much the program had done when it called `process.exit`. A program that catches everything goes on for a moment. */
  let done = null;

  // ---- Steps that do not return

  /** Thrown by every function and loop of the program, once the watchdog has ended a step. */
  const STALLED = { toString: () => "a step does not return" };
  let isStalled = false;
  let ticksLeft = host.pollTicks;
  /** How many lines were printed at the first poll of this step. What a stalled step prints after it depends on the machine. */
  let printedAtPoll = null;
  function poll(tick) {
    printedAtPoll ??= printed.length;
    ticksLeft = host.poll(tick, clock.reads);
    if (ticksLeft > 0) return;
    isStalled = true;
    throw STALLED;
  }
  Object.defineProperty(globalThis, "$$tick", {
    value(tick) {
      if (--ticksLeft <= 0) poll(tick);
    },
  });

  // ---- What happens in a later turn of the event loop

  const waiting = [];
  let serial = 0;
  /** Once the program asks for AsyncLocalStorage, callbacks carry its content. Promises do so by themselves. */
  let carriesContext = false;
  function carry(fn) {
    if (!carriesContext || typeof fn !== "function") return fn;
    const bound = host.asyncHooks.AsyncResource.bind(fn);
    // A function of this realm: a promise calls one that was made outside too late.
    return (...args) => bound(...args);
  }
  /** A built-in module, for the program. */
  function importModule(name) {
    carriesContext ||= name.endsWith("async_hooks");
    return requireModule(name);
  }
  const after = (us, fn) => void waiting.push({ dueUs: clock.now + Math.ceil(us), fn: carry(fn) });
  const later = (fn) => after(0, fn);
  function earliest() {
    let first = null;
    for (const one of waiting) if (first === null || one.dueUs < first.dueUs) first = one;
    return first;
  }

  // ---- Node's library

  /** The program has not started yet. */
  let isBooting = true;
  const EXIT = { toString: () => "process.exit" };
  const print = (text) => void printed.push(...text.replace(/\n$/, "").split("\n"));
  const addressed = (names, network) => Object.fromEntries(names.map((name, i) => [name, `${network}.${i + 1}`]));
  const addresses = { ...addressed(peers, "10.0.0"), ...addressed(Object.keys(services), "10.96.0") };
  const wire = { id, addresses, errorCodes: host.uv, later };
  const send = (to, message) => void effects.push({ kind: "send", to, message });
  const network = parts.network({ ...wire, services, random, send, newSerial: () => `${clock.now}.${++serial}` });
  const datagrams = parts.datagrams({ ...wire, send });
  const binding = parts.bindings({
    host,
    clock,
    timerSlackMs,
    drain,
    later,
    gaps,
    requireModule: (name) => requireModule(name),
    isLoading: () => isBooting || isLoading(),
  });
  Object.assign(binding.bindings, network.bindings, { udp_wrap: datagrams.binding });
  const { internalBinding, milliseconds, immediates, timers } = binding;
  const process = parts.process({
    id,
    env,
    host,
    clock,
    print,
    internalBinding,
    gaps,
    importModule,
    requireModule: (name) => requireModule(name),
    exit(code) {
      if (exitCode === null) {
        exitCode = code ?? process.exitCode ?? 0;
        process.emit("exit", exitCode);
        done = { effects: effects.length, printed: printed.length };
      }
      throw EXIT;
    },
  });
  const dns = parts.names({ ...wire, nextTick: (fn) => process.nextTick(fn) });
  const ofModules = { id, host, library, process, binding, clock, random, later, dns, gaps };
  const { requireModule, loader, isLoading } = parts.modules(ofModules);
  stacks.overrides = requireModule("internal/errors").overrideStackTrace;
  requireModule("internal/util/debuglog").initializeDebugEnv("");

  // ---- The disk

  /** Called when a synced write is durable. */
  const durable = new Map();
  /** Effects that come last: after a synced write, everything behind it waits. */
  const trailing = [];
  const disk = parts.disk({
    errors: requireModule("internal/errors"),
    UV: host.uv,
    constants: host.constants.fs,
    clock,
    random,
    after,
    shippedFile: host.shippedFile,
    record: (record, sync = false) => void effects.push({ kind: "persist", record, sync }),
    /** The process goes on meanwhile. A message to itself tells it when the write is durable. */
    sync(record, then) {
      durable.set(++serial, carry(then));
      trailing.push({ kind: "persist", record, sync: true });
      trailing.push({ kind: "send", to: id, message: { kind: "durable", serial } });
    },
  });
  const files = parts.files({ ...disk, constants: host.constants.fs, unsupported: gaps.unsupported });
  Object.assign(binding.bindings, { fs: Object.assign(disk.binding, files.fs), fs_dir: files.directories });

  // ---- The event loop

  const EventEmitter = requireModule("events");
  Object.setPrototypeOf(process, Object.create(EventEmitter.prototype));
  EventEmitter.call(process);
  const { nextTick, runNextTicks } = requireModule("internal/process/task_queues").setupTaskQueue();
  process.nextTick = (fn, ...args) => nextTick(carry(fn), ...args);
  const { processImmediate, processTimers } = requireModule("internal/timers").getTimerCallbacks(runNextTicks);
  const { messaging } = parts;
  parts.globals({ host, requireModule, importModule, binding, carry, print, process, gaps, messaging });
  isBooting = false;

  /** One callback with its ticks and promises. An error that nobody catches ends the process. */
  function turn(fn) {
    if (exitCode !== null || isStalled) return;
    try {
      fn();
      runNextTicks();
      for (let lost = host.unhandledRejections(); lost.length > 0; lost = host.unhandledRejections()) {
        for (const { reason, promise } of lost)
          if (reason === EXIT || !process.emit("unhandledRejection", reason, promise)) throw reason;
        runNextTicks();
      }
    } catch (error) {
      if (error === EXIT || isStalled) return;
      // Reading the stack also shows whether the error comes from a gap of the simulator.
      const stack = error?.stack;
      if (/^\$\$tick is not defined/.test(error?.message)) host.reportGap("the source of a function in node:vm");
      if (process.listenerCount("uncaughtException") > 0) turn(() => handleUncaught(error));
      else die(stack ?? error, 1);
    }
  }

  /** Node gives up, with exit code 7, when the handler itself throws. */
  function handleUncaught(error) {
    try {
      process.emit("uncaughtException", error, "uncaughtException");
    } catch (again) {
      if (again !== EXIT && !isStalled) die(again?.stack ?? again, 7);
    }
  }

  function die(why, code) {
    print(`Uncaught ${why}`);
    exitCode = code;
  }

  function runTimers(now) {
    if (timers.dueUs === null || timers.dueUs > now + 1) return;
    clock.now = Math.max(now, timers.dueUs);
    timers.dueUs = null;
    turn(() => {
      const next = processTimers(milliseconds());
      if (next !== 0) timers.setDue(Math.abs(next));
    });
  }

  function runWaiting() {
    for (let next = earliest(); exitCode === null && next !== null && next.dueUs <= clock.now + 1; next = earliest()) {
      waiting.splice(waiting.indexOf(next), 1);
      turn(next.fn);
    }
  }

  // ---- What clients ask, and what properties see

  /** Sends a request to the program's own server, over http. */
  function ask({ method = "GET", path = "/", headers = {}, body }) {
    const port = network.firstPort();
    if (port === undefined) return Promise.reject(new Error("the program listens on no port"));
    const isText = typeof body === "string";
    const type = body === undefined || isText ? {} : { "content-type": "application/json" };
    return new Promise((resolve, reject) => {
      const options = { host: "127.0.0.1", port, method, path, headers: { ...type, ...headers }, agent: false };
      const request = requireModule("http").request(options, (response) => {
        let text = "";
        response.setEncoding("utf8");
        response.on("data", (chunk) => {
          text += chunk;
        });
        response.on("end", () => resolve({ status: response.statusCode, body: text }));
        response.on("error", reject);
      });
      request.on("error", reject);
      request.end(body === undefined || isText ? body : JSON.stringify(body));
    });
  }
  /** What the program answered when it was looked at last. */
  let seen = null;
  let exported = null;

  function request(serialOfRequest, { look, ...asked }) {
    const respond = (response) => void effects.push({ kind: "reply", id: serialOfRequest, response });
    ask(look === undefined ? asked : look).then(
      (answer) => {
        if (look !== undefined) seen = answer;
        respond(answer);
      },
      (error) => {
        if (look !== undefined) seen = { error: error.message };
        respond({ error: error.message });
      },
    );
  }

  /** Plain data of a value: maps and sets become lists, functions are left out, and so is what contains itself. */
  function plain(value, above = []) {
    if (typeof value === "function" || typeof value === "symbol") return undefined;
    if (typeof value === "bigint") return String(value);
    if (typeof value !== "object" || value === null) return value;
    if (above.length > 8 || above.includes(value)) return undefined;
    const inside = [...above, value];
    if (value instanceof Map) return [...value].map((entry) => plain(entry, inside));
    if (Array.isArray(value) || value instanceof Set) return [...value].map((item) => plain(item, inside) ?? null);
    if (typeof value.toJSON === "function") return value.toJSON();
    const fields = Object.keys(value).map((key) => [key, plain(value[key], inside)]);
    return Object.fromEntries(fields.filter(([, field]) => field !== undefined));
  }

  // ---- The simulator's side

  function receive(from, message) {
    if (message.kind === "durable") {
      turn(durable.get(message.serial));
      durable.delete(message.serial);
    } else if (message.kind === "datagram") turn(() => datagrams.receive(from, message));
    else turn(() => network.receive(from, message));
  }

  return {
    loader,
    requireModule: importModule,
    /**
     * Takes one input.
     *
     * @param text what comes with it, as JSON: an object that is made outside is no Object here
     * @param main at a boot: loads the program, and gives what it exports
     */
    take(kind, now, wall, from, text, main) {
      const body = text === undefined ? undefined : JSON.parse(text);
      clock.now = now;
      clock.wall = wall;
      effects = [];
      printed = [];
      ticksLeft = host.pollTicks;
      printedAtPoll = null;
      if (kind === "boot") {
        // Connections to a host that has lost its power are reset when somebody uses them after its start.
        if (disk.mount(body.records, body.hostBoots))
          for (const peer of peers)
            if (peer !== id) effects.push({ kind: "send", to: peer, message: { kind: "gone" } });
        turn(() => {
          exported = main();
        });
      } else if (kind === "receive") receive(from, body);
      else if (kind === "request") turn(() => request(from, body));
      else runTimers(now);
      runWaiting();
      if (immediates[0] > 0 && kind !== "boot") turn(processImmediate);
      if (done !== null) {
        effects.length = Math.min(effects.length, done.effects);
        printed.length = Math.min(printed.length, done.printed);
      }
      if (exitCode !== null) network.closeAll();
    },
    /** When the process has to run next, in microseconds; null: when something comes. */
    dueUs() {
      if (exitCode !== null) return null;
      const first = earliest();
      let due = immediates[0] > 0 ? clock.now : null;
      if (timers.dueUs !== null && (due === null || timers.dueUs < due)) due = timers.dueUs;
      if (first !== null && (due === null || first.dueUs < due)) due = first.dueUs;
      return due === null ? null : Math.max(0, due - clock.now);
    },
    /** What came of the input, as JSON, or "" for nothing. */
    effects() {
      const all = trailing.length > 0 ? [...effects, ...trailing.splice(0)] : effects;
      return all.length === 0 ? "" : JSON.stringify(all);
    },
    /** What can be seen of the process, as JSON. */
    view: () => JSON.stringify([plain(exported) ?? null, seen, exitCode, printed]),
    /** After a step that did not return: what it printed at its beginning, as JSON. */
    printedBeforeStall: () => JSON.stringify(printed.slice(0, printedAtPoll)),
  };
};
