import type { Effect, MachineTypes } from "../../../../../models/kernel/index.ts";
import type { BackgroundSync } from "../../../../engine/simulator/background-syncs.ts";
import type { HttpAnswer, HttpHeaders, HttpRequest } from "../http.ts";
import { createBindings } from "./bindings.ts";
import { installClock } from "./clock.ts";
import { createDisk } from "./disk.ts";
import type { DiskRecord } from "./disk-records.ts";
import { createDns } from "./dns.ts";
import { isHousekeeping, trackDurations } from "./durations.ts";
import { plainExports } from "./exports.ts";
import { checkFileArguments } from "./file-arguments.ts";
import { createFiles } from "./files.ts";
import { createGaps } from "./gaps.ts";
import { installGlobals } from "./globals.ts";
import type { Callback, Host, Members, RequireModule } from "./host.ts";
import { ownAgent, watchRequests } from "./http-requests.ts";
import { installSignals, type ProgramStatus, type SupervisorMessage } from "./lifecycle.ts";
import { MemberRunner } from "./member-host.ts";
import { createModules } from "./modules.ts";
import { createProcess, type Runtime } from "./process.ts";
import { type Resources, resourceMethods } from "./resources.ts";
import { type Breakage, isClose, type Segment } from "./segments.ts";
import { assignAddresses } from "./sockets.ts";
import { createStandardStreams, type StreamLine } from "./standard-streams.ts";
import { createStatWatcher } from "./stat-watcher.ts";
import { createTcp } from "./tcp.ts";
import { createUdp, type Datagram } from "./udp.ts";
import { Variations } from "./variations.ts";

type Message =
  | Segment
  | Breakage
  | Datagram
  | StreamLine
  | SupervisorMessage
  | { readonly kind: "durable"; readonly serial: number };
type KernelEffect = Effect<MachineTypes & { message: Message; record: DiskRecord; response: HttpAnswer }>;
type ClientRequest = HttpRequest & { readonly look?: HttpRequest; readonly stream?: string };
type Task = { readonly dueUs: number; readonly fn: () => void };

/**
 * Creates the operating system and the event loop of one simulated process. Node's own library runs on top of them:
 * streams, events, timers, net, http, fs, fetch. The kernel is evaluated inside the process's realm, and runs one step
 * for each input.
 *
 * Stack traces hide the frames of this folder, but those frames count towards `Error.stackTraceLimit`. So adding a call
 * on the way to an error changes what programs print, and therefore their trace hashes.
 */
export function createKernel(host: Host) {
  const { id, peers } = host;
  const { clock, random, stacks } = installClock(host);
  const gaps = createGaps(host);
  /**
   * The actions (effects) that the process's current step asks the simulator to perform, such as sending messages and
   * persisting disk records.
   */
  let effects: KernelEffect[] = [];
  /** Lines that the program has printed in this step. */
  let printed: string[] = [];
  let exitCode: number | null = null;
  let hasCrashed = false;
  let hasRunOut = false;
  let hasDroppedDatagram = false;
  let told: ProgramStatus["told"] = null;
  /**
   * The number of effects and printed lines at the moment when the program exited or crashed. Later ones are
   * dropped: they come from pending promise jobs, or from code that catches every exception.
   */
  let done: { readonly effects: number; readonly printed: number } | null = null;

  /** If set, it is called by each function and loop of the program, and with null at each output. */
  let onCode: ((tick: number | null) => void) | null = null;

  // ---- Steps that do not return

  /** Thrown by every function and loop of the program, once the watchdog has ended a step. */
  const STALLED = { toString: () => "a step does not return" };
  let isStalled = false;
  let ticksLeft = host.pollTicks;
  /**
   * The number of lines that the program had printed in this step when the endless-loop watchdog first checked it. If
   * the step never returns, only these lines are kept, because the later ones depend on the real machine.
   */
  let printedAtPoll: number | undefined;
  function poll(tick: number) {
    printedAtPoll ??= printed.length;
    ticksLeft = host.poll(tick, clock.reads);
    if (ticksLeft > 0) return;
    isStalled = true;
    throw STALLED;
  }
  Object.defineProperty(globalThis, "$$tick", {
    value(tick: number) {
      if (onCode !== null) onCode(tick);
      if (--ticksLeft <= 0) poll(tick);
    },
  });

  // ---- Later turns of the event loop

  const waiting: Task[] = [];
  let serial = 0;
  /**
   * Whether the program uses AsyncLocalStorage. If so, callbacks are bound to the current async context. Promises carry
   * that context by themselves.
   */
  let carriesContext = false;
  function carry<T>(fn: T): T {
    if (!carriesContext || typeof fn !== "function" || isHousekeeping(fn)) return fn;
    const bound = host.asyncHooks.AsyncResource.bind(fn as Callback);
    // A function of this realm: a promise calls one that was made outside too late.
    return ((...args: unknown[]) => bound(...args)) as T;
  }
  function importModule(name: string): object {
    carriesContext ||= name.endsWith("async_hooks");
    return requireModule(name);
  }
  const after = (us: number, fn: () => void) => void waiting.push({ dueUs: clock.now + Math.ceil(us), fn: carry(fn) });
  const later = (fn: () => void) => after(0, fn);
  /** Schedules work of the kernel itself, which belongs to no async context. */
  const schedule = (us: number, fn: () => void) => void waiting.push({ dueUs: clock.now + Math.ceil(us), fn });
  const variations = new Variations(host.variations, host.seed, schedule);
  /** Returns a function that calls back once Node's thread pool has done some work of this kind. */
  const inThread = (kind: string) => (fn: () => void) => after(variations.computationUs(kind), fn);
  /** Immediates run between two polls. Both stay in this step, because a step for each read would be expensive. */
  function atNextPoll(fn: () => void) {
    schedule(0, () => {
      if (immediates[0] === 0) return fn();
      schedule(0, fn);
      processImmediate();
    });
  }
  function earliest() {
    let first: Task | null = null;
    for (const one of waiting) if (first === null || one.dueUs < first.dueUs) first = one;
    return first;
  }

  // ---- Node's library

  /** Whether the kernel is still being set up, so that the program has not started yet. */
  let isBooting = true;
  const EXIT = { toString: () => "process.exit" };
  const print = (text: string) => {
    onCode?.(null);
    printed.push(...text.replace(/\n$/, "").split("\n"));
  };
  const send = (to: string, message: Message, isEffect = true) => {
    if (isEffect) onCode?.(null);
    effects.push({ kind: "send", to, message });
  };
  const network = { ...assignAddresses(host), later, send };
  const tcp = createTcp(
    host,
    network,
    random,
    () => `${clock.now}.${++serial}`,
    () => clock.now,
    variations,
    atNextPoll,
  );
  const requireLater = ((name: string) => requireModule(name)) as RequireModule;
  const udp = createUdp(host, network, { gaps, requireModule: requireLater });
  const sendLine = (text: string, isEffect?: boolean) => send(id, { kind: "stdout", text }, isEffect);
  const stdio = host.channel === "maelstrom" ? createStandardStreams(host, requireLater, sendLine) : null;
  const importMain = (): Promise<Members> => Reflect.get(globalThis, "$$import")(host.main);
  const member = host.channel === "library" ? new MemberRunner(id, sendLine, importMain) : null;
  const runtime: Runtime = { clock, gaps, print, stdio, importModule, requireModule: requireLater };
  const binding = createBindings(host, runtime, later, inThread("zlib"), (): boolean => isBooting || isLoading());
  Object.assign(binding.bindings, tcp.bindings, { udp_wrap: udp.binding });
  /** The array in which Node's library stores the number of timers that keep the event loop alive. */
  const timeoutInfo = new Int32Array(1);
  Object.assign(binding.bindings.timers, { timeoutInfo });
  const { internalBinding, milliseconds, immediates, timers } = binding;
  function exit(code?: number | string): never {
    if (done !== null) throw EXIT;
    if (code !== undefined) process.exitCode = code;
    const isFirst = exitCode === null;
    exitCode = Number(process.exitCode ?? 0);
    if (isFirst) process.emit("exit", exitCode);
    // A listener may have changed the code.
    exitCode = Number(process.exitCode ?? 0);
    done ??= { effects: effects.length, printed: printed.length };
    throw EXIT;
  }
  function abort(code: number): never {
    exitCode ??= code;
    done ??= { effects: effects.length, printed: printed.length };
    throw EXIT;
  }
  const process = createProcess(host, runtime, internalBinding, exit);
  const dns = createDns(host, runtime, network, (name, fn) => {
    // Node needs no thread for a name that is an address.
    const us = /^[\d.]*$|:/.test(name) ? 0 : variations.durationUs("lookup");
    if (us === 0) process.nextTick(fn);
    else after(us, fn);
  });
  const { requireModule, isLoading } = createModules(host, runtime, binding, {
    process,
    dns,
    random,
    later: inThread("crypto"),
  });
  stacks.overrides = requireModule("internal/errors").overrideStackTrace;
  requireModule("internal/util/debuglog").initializeDebugEnv("");

  // ---- The disk

  /** The callbacks to run when synced writes become durable, by the serial number of the write. */
  const durable = new Map<number, () => void>();
  /**
   * The effects, such as synced disk writes, that are passed to the simulator after all other effects of the step. They
   * go last because the simulator delays every effect that follows a synced write until that write is durable.
   */
  const trailing: KernelEffect[] = [];
  const record = (record: DiskRecord, sync = false) => {
    onCode?.(null);
    effects.push({ kind: "persist", record, sync });
  };
  /**
   * Persists a record with sync, and calls `then` once it is durable. The process keeps running meanwhile, and learns
   * of the completion through a message to itself.
   */
  function sync(record: DiskRecord, then: () => void) {
    const persist: BackgroundSync<DiskRecord> = { kind: "persist", record, sync: true, isBackground: true };
    durable.set(++serial, carry(then));
    trailing.push(persist);
    trailing.push({ kind: "send", to: id, message: { kind: "durable", serial } });
  }
  const errors = requireModule("internal/errors");
  const disk = createDisk(
    host,
    { errors, clock, random, after, record, sync, variations, monitor: host.diskMonitor },
    gaps,
  );
  checkFileArguments(disk, requireModule);
  const StatWatcher = createStatWatcher(disk, requireModule);
  const files = createFiles(host, disk, runtime, variations);
  Object.assign(binding.bindings, {
    fs: Object.assign(disk.binding, files.fs, { StatWatcher }),
    fs_dir: files.directories,
  });

  // ---- The event loop

  const EventEmitter = requireModule("events");
  Object.setPrototypeOf(process, Object.create(EventEmitter.prototype));
  EventEmitter.call(process);
  const { nextTick, runNextTicks } = requireModule("internal/process/task_queues").setupTaskQueue();
  process.nextTick = (fn, ...args) => nextTick(carry(fn), ...args);
  const { processImmediate, processTimers } = requireModule("internal/timers").getTimerCallbacks(runNextTicks);
  installGlobals(host, { ...runtime, requireModule }, binding, process, carry);
  const deliverSignal = installSignals(host, runtime, process, later, abort);
  const durations = trackDurations(requireModule);
  Object.assign(process, resourceMethods(resources, binding.isolateSymbols.owner_symbol));
  if (host.onRequest !== null) watchRequests(requireModule, host.onRequest);
  isBooting = false;

  /**
   * Runs one callback, followed by the `nextTick` callbacks and promise jobs that it queues. An uncaught error ends the
   * process.
   */
  function turn(fn: () => void) {
    if (exitCode !== null || isStalled) return;
    let origin = "uncaughtException";
    try {
      fn();
      runNextTicks();
      for (let lost = host.unhandledRejections(); lost.length > 0; lost = host.unhandledRejections()) {
        for (const { reason, promise } of lost)
          if (reason === EXIT || !process.emit("unhandledRejection", reason, promise)) {
            origin = "unhandledRejection";
            throw reason;
          }
        runNextTicks();
      }
    } catch (error) {
      // Code that has caught `EXIT` may throw another error, but in Node it would not have run.
      if (error === EXIT || done !== null || isStalled) return;
      // Reading the stack also shows whether the error comes from a gap of the simulator.
      const { stack }: Members = Object(error);
      gaps.reportCauseOf(Object(error));
      if (exitCode === null) turn(() => handleUncaught(error, origin, stack));
      else if (process.listenerCount("uncaughtException") === 0) die(stack ?? error, 1);
    }
  }

  /** Runs a callback that only observes the program, and whose code stories therefore leave out. */
  function unloggedTurn(fn: () => void) {
    const listener = onCode;
    onCode = null;
    turn(fn);
    onCode = listener;
  }

  /**
   * Emits `uncaughtException` for an error. As in Node, the process exits with code 1 if nothing handles it, and with
   * code 7 if the handler itself throws.
   */
  function handleUncaught(error: unknown, origin: string, stack: unknown) {
    try {
      process.emit("uncaughtExceptionMonitor", error, origin);
      if (process.emit("uncaughtException", error, origin)) return;
      die(stack ?? error, 1);
      process.exitCode = 1;
      process.emit("exit", 1);
    } catch (again) {
      if (exitCode === null && !isStalled) die((again as Error | null)?.stack ?? again, 7);
    }
    abort(1);
  }

  function die(why: unknown, code: number) {
    // An object without a prototype cannot be converted to a string.
    print(`Uncaught ${typeof why === "object" && !why?.toString ? host.inspecting.inspect(why) : String(why)}`);
    exitCode = code;
    hasCrashed = true;
  }

  function resources(): Resources {
    const handles = [...tcp.activeHandles(), ...udp.activeHandles(), ...disk.watchers.activeHandles()];
    return { handles, timers: timeoutInfo[0]!, immediates: immediates[1]! };
  }

  /** Whether anything keeps the event loop alive. */
  function isAlive() {
    const active = resources();
    return active.handles.length + active.timers + active.immediates + waiting.length + durable.size > 0;
  }

  /** Exits the process if its event loop is empty. Only a script that has finished without an error stays. */
  function exitIfIdle() {
    const isFinal = host.channel === undefined && (host.exitsWhenIdle || Number(process.exitCode) > 0);
    if ((told === null && !isFinal) || isAlive()) return;
    turn(() => process.emit("beforeExit", Number(process.exitCode ?? 0)));
    hasRunOut ||= exitCode === null && !isAlive();
    if (hasRunOut) turn(() => exit());
  }

  function runTimers(now: number) {
    if (timers.dueUs === null || timers.dueUs > now + 1) return;
    clock.now = Math.max(now, timers.dueUs);
    timers.dueUs = null;
    // After an error that the program has handled, Node goes on with the remaining timers.
    for (let isDone = false; !isDone && exitCode === null && !isStalled;)
      turn(() => {
        const next = processTimers(milliseconds());
        isDone = true;
        if (next !== 0) timers.setDue(Math.abs(next));
      });
  }

  /** Whether the pending immediates wait for the next timer, unless an input arrives first. */
  let areImmediatesLate = false;
  /** Node runs due timers after the main module and after immediates. A real millisecond may have ended by then. */
  function varyImmediates(phase: "main" | "check") {
    const isTimerNear = timers.dueUs !== null && timers.dueUs - clock.now <= 1000;
    const isBetweenPhases = immediates[0] > 0 && immediates[2] === 0;
    areImmediatesLate = isTimerNear && isBetweenPhases && variations.choose("lateImmediates", phase, 0.75) !== null;
  }

  function runWaiting() {
    for (let next = earliest(); exitCode === null && next !== null && next.dueUs <= clock.now + 1; next = earliest()) {
      waiting.splice(waiting.indexOf(next), 1);
      // After an I/O callback, immediates always come first.
      areImmediatesLate = false;
      turn(next.fn);
    }
  }

  // ---- Requests of clients, and the state that properties see

  /** The requests of the open streams, by their ids. */
  const streams = new Map<string, { destroy(): void }>();

  /**
   * Sends a request to the program's own server, over http.
   *
   * @param streamId if given, each piece of a successful response becomes a reply with this id
   */
  function ask(
    { method = "GET", path = "/", headers = {}, body }: HttpRequest,
    use: "request" | "probe",
    streamId?: string,
  ): Promise<HttpAnswer> {
    const port = tcp.clientPort(host.port);
    if (port === undefined) return Promise.reject(new Error("the program listens on no port"));
    const isText = typeof body === "string";
    const type = body === undefined || isText ? {} : { "content-type": "application/json" };
    return new Promise((resolve, reject) => {
      const options = {
        host: "127.0.0.1",
        port,
        method,
        path,
        headers: { ...type, ...headers },
        agent: ownAgent(requireModule, tcp, use),
      };
      const request = new (requireModule("_http_client").ClientRequest)(options, (response) => {
        let text = "";
        response.setEncoding("utf8");
        response.on("data", (chunk: string) => {
          const status = response.statusCode!;
          if (streamId === undefined || status >= 400) text += chunk;
          else effects.push({ kind: "reply", id: streamId, response: { status, body: chunk, isPartial: true } });
        });
        response.on("end", () =>
          resolve({ status: response.statusCode!, body: text, headers: response.headers as HttpHeaders }),
        );
        response.on("error", reject);
      });
      if (streamId !== undefined) streams.set(streamId, request);
      request.on("error", reject);
      request.end(body === undefined || isText ? body : JSON.stringify(body));
    });
  }
  /** The program's answer to the last probe, which reads its state for the properties. Null before the first one. */
  let seen: HttpAnswer | null = null;
  let exported: unknown = null;
  let lastCopy: unknown;
  /** The messages that the process has sent to its own sockets and has not yet received. */
  const loopback: Message[] = [];

  function request(requestId: string, { look, stream, ...asked }: ClientRequest) {
    if (stream === "cancel") streams.get(requestId)?.destroy();
    if (stream === "cancel" || stream === "read") return;
    const respond = (response: HttpAnswer) => {
      streams.delete(requestId);
      if (look !== undefined) seen = "error" in response ? response : { status: response.status, body: response.body };
      effects.push({ kind: "reply", id: requestId, response });
    };
    ask(look ?? asked, look === undefined ? "request" : "probe", stream && requestId).then(respond, (error: Error) =>
      respond({ error: error.message }),
    );
  }

  /**
   * Delivers the responses that the program wrote just before it exited. A real client would still receive them, but
   * simulated clients run in this realm, so their sockets have to read them now. Of the effects that this causes, only
   * the replies are kept.
   */
  function answerAfterExit() {
    const segments = loopback.splice(0).filter((one) => "side" in one && one.side === "client") as Segment[];
    if (segments.length === 0) return;
    exported = plainExports(exported);
    const before = { effects: effects.length, printed: printed.length };
    for (const segment of segments) {
      try {
        tcp.receive(id, segment);
        runNextTicks();
      } catch {
        // Ignore errors: the program has exited, so its leftover callbacks may fail in any way.
      }
    }
    host.unhandledRejections();
    effects = effects.filter(({ kind }, i) => i < before.effects || kind === "reply");
    printed.length = before.printed;
  }

  // ---- The simulator's side

  function receive(from: string, message: Message) {
    if (message.kind === "durable") {
      turn(durable.get(message.serial)!);
      durable.delete(message.serial);
    } else if (message.kind === "datagram")
      turn(() => {
        hasDroppedDatagram = !udp.receive(from, message);
      });
    else if (message.kind === "stdin") turn(() => (member ?? stdio)!.receive(message.text));
    else if (message.kind === "break") turn(() => tcp.breakEnd(message));
    else if (message.kind === "sigterm" || message.kind === "runToEnd") {
      told = message.kind;
      if (told === "sigterm") turn(() => deliverSignal("SIGTERM"));
    } else {
      if (from === id) loopback.shift();
      turn(() => tcp.receive(from, message as Segment));
    }
  }

  /**
   * Completes a step of the process. If the process has exited, drops the effects and output that came after
   * its end, delivers its last responses, closes its connections, and reports the exit to the simulator.
   */
  function finish() {
    exitIfIdle();
    if (done !== null) {
      // A realm cannot discard its pending promise jobs, so they run now and lose their effects.
      host.drain();
      effects.push(...effects.splice(done.effects).filter((one) => one.kind === "send" && isClose(one, id)));
      printed.length = Math.min(printed.length, done.printed);
    }
    for (const effect of effects)
      if (effect.kind === "send" && effect.to === id && "side" in effect.message) loopback.push(effect.message);
    if (exitCode === null) return;
    answerAfterExit();
    tcp.closeAll();
    trailing.push({ kind: "note", name: "exit" });
  }

  return {
    requireModule: importModule,
    watchCode(listener: typeof onCode) {
      onCode = listener;
    },
    /**
     * Runs one step of the process for an input.
     *
     * @param text the input's data as JSON, because an object created outside the realm would not be an instance of the
     *   realm's `Object`
     * @param main only at boot: loads the program, and returns its exports
     */
    take(kind: string, now: number, wall: number, from: string, text?: string, main?: () => unknown) {
      const body: unknown = text === undefined ? undefined : JSON.parse(text);
      clock.now = now;
      clock.wall = wall;
      effects = [];
      printed = [];
      ticksLeft = host.pollTicks;
      printedAtPoll = undefined;
      areImmediatesLate = false;
      hasDroppedDatagram = false;
      if (kind === "boot") {
        const { records, hostBoots } = body as { records: DiskRecord[]; hostBoots: number };
        disk.connect(globalThis.process);
        // Each peer decides which of its connections notice the power failure.
        if (disk.mount(records, hostBoots)) for (const peer of peers) if (peer !== id) send(peer, { kind: "gone" });
        turn(() => {
          exported = main!();
          if (member !== null) exported = member.observed;
        });
        varyImmediates("main");
      } else if (kind === "receive") receive(from, body as Message);
      else if (kind === "request") turn(() => request(from, body as ClientRequest));
      else runTimers(now);
      runWaiting();
      if (immediates[0] > 0 && kind !== "boot" && (kind !== "receive" || told !== "runToEnd" || isAlive())) {
        turn(processImmediate);
        varyImmediates("check");
      }
      member?.observe(unloggedTurn);
      finish();
    },
    /** Returns the number of microseconds until the process has to run again, or null if it only waits for input. */
    dueUs() {
      if (exitCode !== null) return null;
      const first = earliest();
      let due = immediates[0] > 0 && !areImmediatesLate ? clock.now : null;
      if (timers.dueUs !== null && (due === null || timers.dueUs < due)) due = timers.dueUs;
      if (first !== null && (due === null || first.dueUs < due)) due = first.dueUs;
      return due === null ? null : Math.max(0, due - clock.now);
    },
    /**
     * Returns the actions (effects) that the last step asks the simulator to perform, such as sends and disk writes, as
     * JSON. Returns "" if there are none.
     */
    effects() {
      const all = trailing.length > 0 ? [...effects, ...trailing.splice(0)] : effects;
      return all.length === 0 ? "" : JSON.stringify(all);
    },
    /** Returns the program's exports as JSON, or null if they are the same as at the last call. */
    changedExports() {
      const before = lastCopy;
      lastCopy = plainExports(exported, before);
      return lastCopy === before ? null : JSON.stringify(lastCopy);
    },
    /** The rest of the observable state of the process, as JSON. */
    view: () => JSON.stringify([seen, exitCode, printed]),
    /** Returns the `ProgramStatus` as JSON. */
    status: () =>
      JSON.stringify({
        isListening: tcp.clientPort(host.port) !== undefined,
        ports: tcp.ports(),
        hiddenPorts: tcp.hiddenPorts(),
        unknownNames: [...network.unknownNames],
        told,
        hasCrashed,
        hasDroppedDatagram,
        isIdle: !isAlive(),
        hasRunOut,
      } satisfies ProgramStatus),
    /** Returns the data that the program has received in pieces since the last call, as JSON. */
    takeVariationEffects: () => JSON.stringify(variations.takeEffects()),
    /** Returns the connections to other processes, as JSON. */
    connections: () => JSON.stringify(tcp.connections()),
    /**
     * Returns, as JSON, the durations of the pending timers and the durations that the program has reported with
     * `$duration`, such as expiries. The simulator adapts the length of faults to them.
     */
    durations: () => JSON.stringify(durations()),
    /**
     * Returns, as JSON, the lines that a step which never returned had printed before the endless-loop watchdog first
     * checked it. Later lines are omitted, because they depend on the real machine.
     */
    printedBeforeStall: () => JSON.stringify(printed.slice(0, printedAtPoll)),
  };
}
