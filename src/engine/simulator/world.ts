import type { MachineTypes, Micros, ProcessId, RequestId } from "../../../models/kernel/index.ts";
import { type Agenda, TimedAgenda } from "./agenda.ts";
import type { RuleCoverage } from "./coverage.ts";
import { ObserverDispatch } from "./dispatch.ts";
import { Executor } from "./executor.ts";
import type { FaultPoints } from "./fault-points.ts";
import type { RollingHash } from "./hash.ts";
import type { Link, Network } from "./network.ts";
import { EVENT, EventCopies, MARK, type Process, processesOf, STALL, WorldEvent } from "./process.ts";
import type { Observer, System } from "./system.ts";
import { EVENT_WORDS, type TraceEvent, type TraceSink } from "./trace.ts";
import type { WorldOptions } from "./world-options.ts";

/**
 * A simulated world: processes with their disks, the network between them, and the events to come. It knows neither
 * faults nor properties: faults call its methods, and properties are its observers.
 */
export class World<T extends MachineTypes> {
  readonly system: System<T>;
  readonly processes: readonly Process<T>[];
  readonly coverage: RuleCoverage;
  /** Where faults wait for a process to reach a point in its work. */
  readonly points: FaultPoints;
  readonly hash: RollingHash;
  readonly network: Network<T>;
  /** How many faults were injected into this world, by kind, whoever has injected them. */
  readonly struck = new Map<string, number>();
  /** {@link run} stops after this number of events. */
  eventsMax = Number.POSITIVE_INFINITY;
  /** The time from which the times of a scenario count: the end of its setup. */
  originUs: Micros = 0;
  readonly #options: WorldOptions<T>;
  readonly #agenda: Agenda<WorldEvent<T>>;
  readonly #executor: Executor<T>;
  readonly #byId: ReadonlyMap<ProcessId, Process<T>>;
  readonly #lost = new Set<ProcessId>();
  /** How often the power failed, by host. */
  readonly #powerLosses = new Map<string, number>();

  constructor(system: System<T>, options: WorldOptions<T>) {
    this.system = system;
    this.#options = options;
    this.processes = processesOf(system, options);
    this.#byId = new Map(this.processes.map((process) => [process.id, process]));
    this.#agenda = options.agenda ?? new TimedAgenda();
    this.#executor = new Executor(system, this.#byId, this.#agenda, options);
    this.coverage = this.#executor.coverage;
    this.points = this.#executor.points;
    this.hash = this.#executor.hash;
    this.network = this.#executor.network;
  }

  /**
   * A copy of this world, without observers. Given the same faults and requests, both behave the same. Copying is
   * cheap, because states, messages and disks are immutable and shared.
   *
   * @param trace receives the trace of the copy
   * @throws Error if faults or actions of the scenario are still scheduled: they belong to this world
   */
  copy(trace?: TraceSink): World<T> {
    const agenda = this.#agenda;
    if (!(agenda instanceof TimedAgenda)) throw new Error("only a world whose events happen in time can be copied");
    if (this.points.any) throw new Error("a world cannot be copied while faults wait for a point in it");
    const own = new TimedAgenda<WorldEvent<T>>();
    const { trace: _trace, ...options } = this.#options;
    const copy = new World(this.system, { ...options, agenda: own, ...(trace === undefined ? {} : { trace }) });
    const events = new EventCopies(copy.processes);
    for (const [i, process] of this.processes.entries()) copy.processes[i]!.takeOver(process, events);
    own.takeOver(agenda, (event) => events.of(event));
    copy.network.takeOver(this.network, copy.processes, events);
    copy.hash.takeOver(this.hash);
    copy.coverage.takeOver(this.coverage);
    copy.#executor.events = this.events;
    for (const id of this.#lost) copy.#lost.add(id);
    for (const [host, times] of this.#powerLosses) copy.#powerLosses.set(host, times);
    return copy;
  }

  /** Events so far: deliveries, timers, ends of an fsync or a pause, requests, and what the scenario does. */
  get events(): number {
    return this.#executor.events;
  }

  /** Set by an observer to end the run. */
  get stopped(): boolean {
    return this.#executor.stopped;
  }

  set stopped(stopped: boolean) {
    this.#executor.stopped = stopped;
  }

  /** Replaces all observers. They are called in this order. */
  observe(observers: readonly Observer<T>[]): void {
    this.#executor.dispatch = new ObserverDispatch(this.system, observers);
  }

  /** Virtual time, in microseconds from the start of the run. */
  get now(): Micros {
    return this.#agenda.now;
  }

  /** When the next event is due. Now, unless events happen in time. */
  get nextDueUs(): Micros {
    return this.#agenda instanceof TimedAgenda ? this.#agenda.nextDue : this.now;
  }

  /** From here on, latencies and timeouts are drawn from another seed. Messages in flight are not affected. */
  reseed(seed: string | number): void {
    this.network.reseed(seed);
    for (const process of this.processes) process.reseed(seed);
  }

  /** Starts all processes, in order. */
  start(): void {
    for (const process of this.processes) this.boot(process.id);
  }

  /** Runs all events up to `untilUs` and moves the time there, unless an observer or {@link eventsMax} stops it. */
  run(untilUs: Micros): void {
    const agenda = this.#agenda;
    const executor = this.#executor;
    while (!executor.stopped && executor.events < this.eventsMax) {
      const event = agenda.take(untilUs);
      if (event === null) {
        agenda.advance(untilUs);
        return;
      }
      executor.perform(event);
    }
  }

  /** Runs one event due up to `untilUs`. False if there is none or the run was stopped. */
  runOne(untilUs: Micros): boolean {
    if (this.stopped) return false;
    const event = this.#agenda.take(untilUs);
    if (event === null) return false;
    this.#executor.perform(event);
    return true;
  }

  /** Runs an action of the scenario at a time. */
  schedule(atUs: Micros, action: () => void): void {
    this.#agenda.push(atUs, new WorldEvent<T>(EVENT.action, this.#executor.lanes.scenario, null, 0, "", action));
  }

  /**
   * Performs an action of the scenario a microsecond from now, before all else that is due then, and returns that time.
   * A run that has {@link schedule}d the action for that time before its start behaves the same.
   */
  act(action: () => void): Micros {
    this.run(this.now);
    this.#agenda.advance(this.now + 1);
    this.#executor.perform(new WorldEvent<T>(EVENT.action, this.#executor.lanes.scenario, null, 0, "", action));
    return this.now;
  }

  /** The process of that id. Throws if there is none. */
  process(id: ProcessId): Process<T> {
    const process = this.#byId.get(id);
    if (process === undefined) throw new Error(`no process ${id}`);
    return process;
  }

  /** The process that an id or a role such as `leader` stands for now, or null. */
  resolve(name: string): Process<T> | null {
    const known = this.#byId.get(name);
    if (known !== undefined) return known;
    const id = this.system.resolve(name, this.processes);
    return id === null ? null : this.process(id);
  }

  /** The processes that an id, a role or the name of a host stands for now. A host stands for all its processes. */
  resolveAll(name: string): readonly Process<T>[] {
    const one = this.resolve(name);
    return one === null ? this.processes.filter(({ host }) => host === name) : [one];
  }

  /** A client's request reaches a process now. It is lost if the process is not up. */
  request(to: ProcessId, id: RequestId, body: T["request"]): void {
    const process = this.process(to);
    if (process.status !== "up") {
      this.#executor.tell(process, () => `request ${id} finds it ${process.status}`);
      for (const observer of this.#executor.dispatch.requestsLost) observer.onRequestLost!(process, id);
      return;
    }
    for (const observer of this.#executor.dispatch.requests) observer.onRequest!(process, id, body);
    this.#executor.arrive(process, new WorldEvent<T>(EVENT.request, 0, process, process.incarnation, id, body));
  }

  // ---- Processes

  /** Starts a process from its disk. Does nothing if the process is up or permanently lost. */
  boot(id: ProcessId): void {
    const process = this.process(id);
    if (process.status !== "down") return;
    process.status = "up";
    for (const other of this.processes) if (other.host === process.host) other.hasPower = true;
    process.disk.stoppedProcess = false;
    const { now, wall } = process.clock.read(this.now);
    const hostBoots = 1 + (this.#powerLosses.get(process.host) ?? 0);
    const step = process.machine.boot(process.disk.durable, process.config, { now, wall, hostBoots });
    process.state = step.state;
    this.#executor.mark(MARK.start, process.index, this.system.digestState(step.state));
    this.#executor.tell(process, () => "boot");
    for (const observer of this.#executor.dispatch.boots) observer.onBoot!(process);
    this.#executor.carryOut(process, step.effects);
  }

  /** A process dies. Its writes are in the host's page cache and survive. */
  kill(id: ProcessId, how = "killed"): void {
    const process = this.process(id);
    if (process.status !== "up") return;
    process.disk.sync();
    this.#executor.lose(process, how);
  }

  /** Sends a process a message from itself, which no fault of the network affects. */
  signal(id: ProcessId, message: T["message"], text?: string): void {
    const process = this.process(id);
    if (text !== undefined) this.#executor.tell(process, () => text);
    this.network.send(process, process, message);
  }

  /** A process has done its job, and never starts again. It does not count as lost. */
  retire(id: ProcessId): void {
    this.kill(id, "exits");
    this.process(id).status = "dead";
  }

  /** The power of a process's host fails: all processes of the host die, and unsynced writes may be lost. */
  losePower(id: ProcessId, torn: boolean, byFile = false): void {
    const { host } = this.process(id);
    this.#powerLosses.set(host, (this.#powerLosses.get(host) ?? 0) + 1);
    for (const process of this.processes) {
      if (process.host !== host) continue;
      process.hasPower = false;
      if (process.status !== "up") continue;
      process.disk.losePower(torn, byFile);
      this.#executor.lose(process, torn ? "power lost, last write torn" : "power lost");
    }
  }

  /**
   * Corrupts a record on a process's disk. A checksum reveals it, so the process never starts again. Does nothing and
   * returns false if the system need not tolerate the loss.
   */
  corrupt(id: ProcessId): boolean {
    if (!this.mayLose(id)) return false;
    const process = this.process(id);
    this.#lost.add(id);
    if (process.status === "up") this.losePower(id, false);
    process.hasPower = true;
    process.status = "dead";
    this.#executor.tell(process, () => "does not start: a record on its disk fails its checksum");
    return true;
  }

  /** Whether the system must survive the loss of this process in addition to those already lost. */
  mayLose(id: ProcessId): boolean {
    return this.system.survives(new Set([...this.#lost, id]), this.processes);
  }

  /** Takes a process down permanently. Call {@link mayLose} first. */
  abandon(id: ProcessId): void {
    const process = this.process(id);
    this.#lost.add(id);
    if (process.status === "up") this.kill(id);
    process.status = "dead";
    this.#executor.tell(process, () => "stays down permanently");
  }

  /** Marks a process that the caller cuts off permanently, so that nobody waits for it. Call {@link mayLose} first. */
  keepApart(id: ProcessId): void {
    this.#lost.add(id);
    this.process(id).apart = true;
    this.#executor.tell(this.process(id), () => "stays cut off permanently");
  }

  /** A process takes no steps until {@link unpause} was called as often as this. Its clock runs on. */
  pause(id: ProcessId): void {
    const process = this.process(id);
    if (process.status !== "up") return;
    if (process.pausedBy++ === 0) process.pausedAt = this.now;
    process.stalls |= STALL.paused;
    this.#executor.tell(process, () => "paused");
  }

  /** Ends a pause. After the last one, the process takes what has arrived. */
  unpause(id: ProcessId): void {
    const process = this.process(id);
    if (process.pausedBy === 0 || --process.pausedBy > 0) return;
    process.pausedUs += this.now - process.pausedAt;
    this.#executor.tell(process, () => "goes on");
    this.#executor.unstall(process, STALL.paused);
  }

  /** Ends a fault that makes fsyncs of a process hang. After the last one, the hanging fsync takes as long as usual. */
  releaseDisk(id: ProcessId): void {
    const process = this.process(id);
    if (process.disk.letGo(process.incarnation))
      this.#executor.stall(process, STALL.disk, process.disk.syncLatencyUs());
  }

  link(from: ProcessId, to: ProcessId): Link {
    return this.network.link(this.process(from), this.process(to));
  }

  // ---- Faults

  /** Counts a fault in {@link struck}. {@link faultBegins} does so for those of the simulator. */
  countFault(kind: string): void {
    this.struck.set(kind, (this.struck.get(kind) ?? 0) + 1);
  }

  faultBegins(kind: string): void {
    this.countFault(kind);
    this.coverage.change(kind, 1);
    for (const observer of this.#executor.dispatch.faults) observer.onFault!(kind);
  }

  faultEnds(kind: string): void {
    this.coverage.change(kind, -1);
  }

  /** Adds an entry to the trace, if there is one. */
  tell(text: () => string, what: TraceEvent<T> = EVENT_WORDS): void {
    this.#executor.tell(null, text, what);
  }
}
