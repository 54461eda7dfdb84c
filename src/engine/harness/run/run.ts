import type { Draft, MachineTypes, Micros, ProcessId, RequestId } from "../../../../models/kernel/index.ts";
import { countsBySubject, joinCounts } from "../../checkers/obligations.ts";
import type { Evidence, Exemption, Monitor, Property } from "../../checkers/property.ts";
import { obligationsOf } from "../../checkers/property.ts";
import { unreadableReason } from "../../checkers/state-format.ts";
import type { Agenda } from "../../simulator/agenda.ts";
import { ChosenAgenda } from "../../simulator/chooser.ts";
import { armFaultPoint, FAULT_KINDS, FaultInjector } from "../../simulator/faults.ts";
import type { WorldEvent } from "../../simulator/process.ts";
import { type Director, IN_FLIGHT_MAX, ScriptedAgenda } from "../../simulator/script/agenda.ts";
import { ScriptPlayer } from "../../simulator/script/player.ts";
import type { Script } from "../../simulator/script/schema.ts";
import type { Setup } from "../../simulator/system.ts";
import type { TraceSink } from "../../simulator/trace.ts";
import { noticeEvent } from "../../simulator/trace.ts";
import { World } from "../../simulator/world.ts";
import { DEFAULT_SETTLE, type RunClients } from "../suite/run-hooks.ts";
import type { Scenario } from "../suite/scenario.ts";
import type { AnySuite } from "../suite/suite.ts";
import { applicableProperties, remarksOnComponent, remarksOnTolerated } from "./applicable-properties.ts";
import { ConditionError } from "./condition-error.ts";
import { checkHooks } from "./monitor-hooks.ts";
import type { ExemptObject, MissedAction, RunResult, Verdict, Violation } from "./run-result.ts";
import { agendaOf } from "./schedules.ts";

export type { ExemptObject, MissedAction, RunResult, Verdict, Violation };

export interface RunOptions {
  /** The event limit. A run that reaches it stops with the verdict `unknown`. */
  readonly eventsMax?: number;
  readonly trace?: TraceSink;
  /** Check these properties only. */
  readonly properties?: readonly string[];
  readonly variation?: Variation;
  /** Called repeatedly once a monitor has a reason why the run is slow. If it returns false, the run ends undecided. */
  readonly toleratesSlowness?: ((reason: string) => boolean) | undefined;
  /** For a scenario whose schedule is a script: chooses the events instead of the script. */
  // biome-ignore lint/suspicious/noExplicitAny: a director does not look into states and messages
  readonly director?: Director<any>;
}

/**
 * A fork of a run: it follows the scenario up to the event `afterEvent`, then switches to another seed and runs events
 * in time order.
 */
export interface Variation {
  readonly afterEvent: number;
  readonly seed: number;
}

const EVENTS_MAX = 2_000_000;
const SLOWNESS_POLL_EVENTS = 2000;

/**
 * Settings that thin out the convergence checks (polls) after the faults are healed, for programs that are slow to
 * converge. From poll number `from` on, the run skips up to `skipped` polls after every `every` polls.
 */
const SPARSE = { from: 300, every: 10, skipped: 50 };
/** The number of consecutive polls in which a single component must have converged. More would multiply its cost. */
const COMPONENT_STAY_POLLS = 3;
export const SKIPPED_EVENTS =
  "a script has events that were impossible and were skipped, so it may not test what it once did";
const NO_HEAL = "a script ends without a heal, so liveness was not checked in it";
const TOO_MANY_MESSAGES = `the script was not played to its end: more than ${IN_FLIGHT_MAX} messages were in flight`;
const WAIT_POLL_US = 20_000;
/** The maximum time that the setup waits for services to become ready. A service that listens on no port never does. */
const SERVICES_START_US = 5_000_000;
/**
 * For processes that start in order: the longest wait until one is ready, and the pause after that, which is long enough
 * for an election.
 */
const ORDERED_START = { readyMaxUs: 10_000_000, gapUs: 5_000_000 };

/** An `eventually` property that does not hold yet, and why. */
interface Pending {
  readonly property: string;
  readonly reason: string;
}

/**
 * Runs a scenario through its phases: inject faults and run the workload, heal the faults, wait for convergence, and
 * run the final checks.
 */
export function runScenario(suite: AnySuite, scenario: Scenario, options: RunOptions = {}): RunResult {
  const sliceEvents = options.toleratesSlowness === undefined ? Number.POSITIVE_INFINITY : SLOWNESS_POLL_EVENTS;
  const run = runInSlices(suite, scenario, options, sliceEvents);
  let slice = run.next();
  while (slice.done !== true) slice = run.next();
  return slice.value;
}

/**
 * Runs a scenario in slices of `sliceEvents` events, so that the caller can do other work between slices. Yields the
 * virtual time after each slice, and returns the result of the run.
 */
export function runInSlices(
  suite: AnySuite,
  scenario: Scenario,
  options: RunOptions,
  sliceEvents: number,
): Generator<Micros, RunResult> {
  const restored = (scenario.inputs && suite.inputs?.restore(scenario)) ?? scenario;
  return new Run(suite, restored, options, sliceEvents).execute();
}

/** A property and its monitor for this run. */
interface Watched<T extends MachineTypes> {
  readonly property: Property<T>;
  readonly monitor: Monitor<T>;
}

class Run<T extends MachineTypes> {
  readonly #suite: AnySuite;
  readonly #scenario: Scenario;
  readonly #world: World<T>;
  readonly #faults: FaultInjector<T>;
  readonly #clients: RunClients<T> | undefined;
  readonly #monitors: readonly Watched<T>[];
  /** The monitors of liveness properties, which the run polls through their `pending` hook. */
  readonly #awaited: readonly Watched<T>[];
  readonly #reached = new Set<string>();
  /** The indices of the operations that still wait for their point. */
  readonly #untriggered = new Set<number>();
  readonly #eventsMax: number;
  readonly #sliceEvents: number;
  readonly #toleratesSlowness: RunOptions["toleratesSlowness"];
  /** The monitors that can say why the run is slow. */
  readonly #explainers: readonly Watched<T>[];
  readonly #isOfComponent: boolean;
  readonly #endsBeforeHeal: boolean;
  readonly #agenda: Agenda<WorldEvent<T>>;
  readonly #player: ScriptPlayer<T> | null;
  /** The variation (a switch to another seed) that has yet to be applied, or null. */
  #variation: Variation | null;
  #violation: Violation | null = null;
  #exemptObjects: readonly ExemptObject[] = [];
  #polls = 0;
  #unknown: string | null = null;
  /** The reason given by the first property that reported itself undecided, or null. */
  #undecided: string | null = null;

  constructor(suite: AnySuite, scenario: Scenario, options: RunOptions, sliceEvents: number) {
    this.#suite = suite;
    this.#scenario = scenario;
    this.#eventsMax = options.eventsMax ?? EVENTS_MAX;
    this.#sliceEvents = sliceEvents;
    const applicable = applicableProperties(suite, scenario);
    this.#isOfComponent = suite.propertiesOf?.(scenario) !== undefined;
    this.#endsBeforeHeal =
      (this.#isOfComponent && !applicable.some(({ kind }) => kind === "eventually")) ||
      (scenario.schedule.kind === "script" && scenario.schedule.endsRun === true);
    this.#variation = options.variation ?? null;
    const system = suite.system(scenario);
    const watched = applicable.filter(({ id }) => options.properties?.includes(id) ?? true) as Property<T>[];
    const { schedule, workload } = scenario;
    const isPlayed = schedule.kind === "script" && options.director === undefined;
    this.#player = isPlayed ? new ScriptPlayer(schedule.events, workload) : null;
    this.#agenda = agendaOf(scenario, this.#player ?? options.director!);
    this.#world = new World<T>(system, {
      seed: scenario.seed,
      network: scenario.network,
      disk: scenario.disk,
      clock: scenario.clock,
      faultKinds: FAULT_KINDS,
      agenda: this.#agenda,
      ...(options.trace === undefined ? {} : { trace: options.trace }),
    });
    if (this.#agenda instanceof ScriptedAgenda)
      this.#agenda.attach(this.#world, (index) => suite.perform(this.#world, workload[index], index, null));
    this.#clients = suite.clients?.(this.#world, scenario);
    this.#monitors = watched.map((property) => ({ property, monitor: checkHooks(property, this.#watch(property)) }));
    this.#awaited = this.#monitors.filter(
      ({ property, monitor }) => monitor.pending !== undefined && !scenario.tolerates?.includes(property.id),
    );
    this.#toleratesSlowness = options.toleratesSlowness;
    this.#explainers = this.#monitors.filter(({ monitor }) => monitor.slowness !== undefined);
    this.#faults = new FaultInjector(this.#world);
  }

  *execute(): Generator<Micros, RunResult> {
    const { phases } = this.#scenario;
    const world = this.#world;
    const setup = world.system.supervision?.setup;
    if (setup !== undefined) yield* this.#setUp(setup);
    if (!this.#isRunning()) return this.#result(null);
    this.#observe(setup?.services ?? []);
    yield* this.#startInOrder(world.system.supervision?.startOrder ?? []);
    if (!this.#isRunning()) return this.#result(null);
    this.#schedule();
    this.#start();
    const healUs = world.originUs + Math.round(phases.chaosMs * 1000);
    yield* this.#agenda instanceof ScriptedAgenda ? this.#runScript(this.#agenda, healUs) : this.#runUntil(healUs);
    let exemption: string | null = null;
    if (this.#isRunning() && !this.#endsBeforeHeal) exemption = yield* this.#settle();
    // Other final checks may rely on a system that has converged.
    const final = this.#monitors.filter(({ property }) => !this.#endsBeforeHeal || property.dependsOn === "history");
    if (this.#isRunning()) for (const { monitor } of final) monitor.atEnd?.();
    this.#preferSafety();
    return this.#result(exemption);
  }

  /** After a liveness violation, makes the final safety checks, and reports their violation instead if there is one. */
  #preferSafety(): void {
    const liveness = this.#violation;
    const isSafety = ({ property }: Watched<T>) => property.needsNoConvergence ?? property.dependsOn === "history";
    const failed = this.#monitors.find(({ property }) => property.id === liveness?.property);
    if (liveness === null || failed?.property.kind !== "eventually" || isSafety(failed)) return;
    this.#violation = null;
    for (const { monitor } of this.#monitors.filter(isSafety)) monitor.atEnd?.();
    const safety = this.#violation as Violation | null;
    const alsoViolates = `${liveness.property}: ${liveness.explanation}`;
    this.#violation = safety === null ? liveness : { ...safety, evidence: { ...safety.evidence, alsoViolates } };
  }

  /**
   * Runs the setup phase before the scenario begins: starts the services, such as databases, and then runs each setup
   * job to its end. If a job fails, the run is undecided.
   */
  *#setUp(setup: Setup<T>): Generator<Micros, void> {
    const world = this.#world;
    world.observe([this.#faults.supervisor, setup]);
    for (const id of setup.services) world.boot(id);
    const isStarting = (id: string) => !world.system.supervision!.isReady(world.process(id));
    yield* this.#runWhile(() => setup.services.some(isStarting), world.now + SERVICES_START_US);
    for (const id of setup.jobs) {
      if (!this.#isRunning()) return;
      world.boot(id);
      world.signal(id, setup.runToEnd);
      yield* this.#runWhile(() => !this.#faults.supervisor.hasExited(id), world.now + setup.limitMs * 1000);
      if (!this.#isRunning()) return;
      this.#unknown = setup.failureOf(world.process(id));
      world.retire(id);
    }
    world.originUs = world.now;
  }

  /** Starts some processes one after the other. The scenario begins once the last one has had its turn. */
  *#startInOrder(ids: readonly ProcessId[]): Generator<Micros, void> {
    const world = this.#world;
    for (const id of ids) {
      if (!this.#isRunning()) return;
      world.boot(id);
      const isStarting = () => !world.system.supervision!.isReady(world.process(id));
      yield* this.#runWhile(isStarting, world.now + ORDERED_START.readyMaxUs);
      if (this.#isRunning()) yield* this.#runUntil(world.now + ORDERED_START.gapUs);
      world.originUs = world.now;
    }
  }

  /**
   * Attaches the clients and the monitors to the world as observers.
   *
   * @param started processes that the setup started and that keep running. Clients and properties see them boot now
   */
  #observe(started: readonly ProcessId[]): void {
    const world = this.#world;
    const observers = [...(this.#clients ? [this.#clients] : []), ...this.#monitors.map(({ monitor }) => monitor)];
    world.observe(world.system.supervision === undefined ? observers : [this.#faults.supervisor, ...observers]);
    const running = started.map((id) => world.process(id)).filter(({ status }) => status === "up");
    for (const process of running) for (const observer of observers) observer.onBoot?.(process);
  }

  /** Boots all processes. Throws ConditionError if a built-in property cannot read them. */
  #start(): void {
    const refuseUnreadable = () => {
      const reason = unreadableReason(this.#suite.properties, () => this.#world.processes);
      if (reason !== null) throw new ConditionError(reason);
    };
    try {
      this.#world.start();
    } catch (error) {
      // The error may come from a property that cannot read this kind of state. If so, report that instead.
      if (this.#world.processes.some(({ state }) => state !== null)) refuseUnreadable();
      throw error;
    }
    refuseUnreadable();
  }

  /** Runs the events of the scenario's script. If they end before `healUs`, the run goes on until then. */
  *#runScript(agenda: ScriptedAgenda<T>, healUs: Micros): Generator<Micros, void> {
    const { loop } = this.#scenario.schedule as Script;
    yield* this.#runUntil(Number.POSITIVE_INFINITY);
    if (!this.#isRunning()) return;
    if (this.#player?.isAtEnd === false) this.#undecided ??= TOO_MANY_MESSAGES;
    const isOver = this.#world.now > healUs;
    if (isOver && this.#endsBeforeHeal) return;
    agenda.endScript(loop === undefined ? null : new ScriptPlayer<T>(loop, [], true));
    if (!isOver) yield* this.#runUntil(healUs);
  }

  #schedule(): void {
    const world = this.#world;
    const { faults, workload, schedule } = this.#scenario;
    const scripted = schedule.kind === "script" ? schedule.events : [];
    this.#faults.schedule(faults);
    workload.forEach((operation, index) => {
      if (scripted.some((event) => event.kind === "operation" && event.index === index)) return;
      if (operation.on !== undefined) this.#untriggered.add(index);
      world.schedule(world.originUs + Math.round(operation.atMs * 1000), () => {
        if (operation.on === undefined) this.#suite.perform(world, operation, index, null);
        else
          armFaultPoint(world, operation.on, (self) => {
            this.#untriggered.delete(index);
            // The process is in the middle of a step, so schedule the operation for right after that step.
            world.schedule(world.now, () => this.#suite.perform(world, operation, index, self));
          });
      });
    });
  }

  /**
   * Heals the faults and waits until the system has converged. Returns the reason why the system need not converge (the
   * liveness exemption) if there is one, and otherwise null.
   */
  *#settle(): Generator<Micros, string | null> {
    const world = this.#world;
    world.tell(() => "heal", noticeEvent({ kind: "heal" }));
    const { stayDown, stayApart } = this.#scenario.phases;
    this.#faults.heal(stayDown, stayApart);
    if (this.#agenda instanceof ChosenAgenda) this.#agenda.chooseByTime();
    yield* this.#runWhile(() => this.#faults.supervisor.isDeploying, Number.POSITIVE_INFINITY);
    const healedUs = world.now;
    const { settleMs, observeMs = 0 } = this.#scenario.phases;
    const earliestUs = healedUs + observeMs * 1000;
    const latestUs = healedUs + Math.max(settleMs, observeMs) * 1000;
    const isEarly = () => world.now < earliestUs || this.#monitors.some(({ monitor }) => monitor.isWaiting?.());
    for (let isFirst = true; ; isFirst = false) {
      const exemption = yield* this.#converge(isFirst ? 0 : Math.round((world.now - healedUs) / 1000));
      // A goal that has opened during the first wait gets a wait of its own, however long the first one took.
      const isLate = isFirst && this.#awaited.some(({ property, monitor }) => property.recurs && monitor.isWaiting?.());
      if (exemption !== null || !this.#isRunning() || (world.now >= latestUs && !isLate) || !isEarly())
        return exemption;
      // Wait without probing, because probes would be most of the cost of this period. Afterwards, the system must
      // converge again.
      yield* this.#runWhile(isEarly, latestUs);
    }
  }

  /**
   * Polls the `eventually` properties until they all hold for enough consecutive polls, or time runs out. Returns the
   * liveness exemption if there is one that explains why the system did not converge.
   *
   * @param sinceHealMs the time that has passed since the faults were healed
   * @param extensions how often the suite has already extended the wait
   */
  *#converge(sinceHealMs: number, extensions = 0): Generator<Micros, string | null> {
    const world = this.#world;
    const { pollMs, stayPolls: usualPolls } = this.#suite.settle ?? DEFAULT_SETTLE;
    const stayPolls = this.#isOfComponent ? COMPONENT_STAY_POLLS : usualPolls;
    const polls = Math.max(stayPolls, Math.ceil(this.#scenario.phases.settleMs / pollMs));
    /**
     * `held` counts the consecutive polls in which no property was pending. `quiet` counts those in which no client was
     * busy either.
     */
    let held = 0;
    let quiet = 0;
    let last: Pending | null = null;
    for (let poll = 0; poll < polls && quiet < stayPolls; poll++) {
      yield* this.#runUntil(world.now + pollMs * 1000);
      if (!this.#isRunning()) return null;
      this.#suite.probe(world, this.#polls++);
      const pending = this.#firstPending();
      held = pending === null ? held + 1 : 0;
      quiet = pending === null && this.#clients?.isBusy() !== true ? quiet + 1 : 0;
      last = pending ?? last;
      // Poll sparsely late in a long wait. A long time limit exists to cover a long timer, and probing throughout would
      // make every violating run slow.
      if (pending === null || this.#scenario.phases.observeMs === undefined || poll < SPARSE.from) continue;
      const skipped = poll % SPARSE.every === 0 ? Math.min(SPARSE.skipped, polls - poll - 3 * stayPolls) : 0;
      if (skipped <= 0) continue;
      yield* this.#runUntil(world.now + skipped * pollMs * 1000);
      poll += skipped;
    }
    const hasConverged = held >= stayPolls;
    const exemption = hasConverged ? null : this.#suite.excuse(world);
    if (exemption !== null) return exemption;
    this.#exemptObjects = this.#monitors.flatMap(({ property, monitor }) =>
      (monitor.exemptions?.() ?? []).map((exempt) => ({ ...exempt, property: property.id })),
    );
    if (hasConverged || last === null) return null;
    const waitedMs = sinceHealMs + this.#scenario.phases.settleMs;
    const extension = this.#suite.extendWait?.(world, this.#scenario, extensions);
    if (extension?.kind === "undecided") {
      this.#unknown = `${last.property} is not decided (${last.reason}): ${extension.reason}`;
      return null;
    }
    if (extension?.kind === "wait") {
      yield* this.#runUntil(world.now + extension.ms * 1000);
      return yield* this.#converge(waitedMs + extension.ms, extensions + 1);
    }
    const seconds = waitedMs / 1000;
    const still = held === 0 ? "still pending" : "does not keep holding";
    this.#violate(last.property, `${still} ${seconds} s after the heal: ${last.reason}`, this.#evidenceOf(last));
    return null;
  }

  /**
   * Builds the evidence for a liveness violation. It lists the objects that were already exempt from the property, so
   * that a rerun with a fix can distinguish a real fix from a new exemption.
   */
  #evidenceOf({ property }: Pending): Evidence {
    const exempt = this.#exemptObjects.filter((one) => one.property === property).map(({ object }) => object);
    const mustRecover = this.#monitors.find((one) => one.property.id === property)?.monitor.mustRecover?.();
    return { ...(exempt.length > 0 && { exempt: [...new Set(exempt)] }), ...(mustRecover && { mustRecover }) };
  }

  #firstPending(): Pending | null {
    for (const { property, monitor } of this.#awaited) {
      const reason = monitor.pending!();
      if (reason !== null) return { property: property.id, reason };
    }
    return null;
  }

  *#runUntil(untilUs: Micros): Generator<Micros, void> {
    const world = this.#world;
    if (this.#variation !== null) this.#runToVariation(this.#variation, untilUs);
    for (;;) {
      world.eventsMax = Math.min(this.#eventsMax, world.events + this.#sliceEvents);
      world.run(untilUs);
      this.#stopIfTooSlow();
      if (world.stopped || world.events < world.eventsMax || world.events >= this.#eventsMax) break;
      yield world.now;
    }
    if (world.events >= this.#eventsMax && this.#violation === null) {
      this.#unknown = `not decided within ${this.#eventsMax} events`;
      world.stopped = true;
    }
  }

  #slowness(): string | null {
    let reason: string | null = null;
    for (const { monitor } of this.#explainers) reason ??= monitor.slowness!();
    return reason;
  }

  #stopIfTooSlow(): void {
    const reason = this.#isRunning() && this.#slowness();
    if (!reason || this.#toleratesSlowness?.(reason) !== false) return;
    this.#unknown = `the run was stopped after the time limit, because ${reason}`;
    this.#world.stopped = true;
  }

  *#runWhile(goesOn: () => boolean, untilUs: Micros): Generator<Micros, void> {
    const world = this.#world;
    while (this.#isRunning() && world.now < untilUs && goesOn()) yield* this.#runUntil(world.now + WAIT_POLL_US);
  }

  #runToVariation({ afterEvent, seed }: Variation, untilUs: Micros): void {
    const world = this.#world;
    world.eventsMax = afterEvent;
    world.run(untilUs);
    if (world.events < afterEvent) return;
    this.#variation = null;
    world.reseed(seed);
    if (this.#agenda instanceof ChosenAgenda) this.#agenda.chooseByTime();
  }

  #isRunning(): boolean {
    return !this.#world.stopped && this.#unknown === null;
  }

  #watch(property: Property<T>): Monitor<T> {
    return property.monitor({
      propertyId: property.id,
      processes: this.#world.processes,
      now: () => this.#world.now,
      violate: (explanation, evidence, code) => this.#violate(property.id, explanation, evidence ?? {}, code),
      reach: () => this.#reached.add(property.id),
      undecided: (reason) => {
        this.#undecided ??= `${property.id} is not decided: ${reason}`;
      },
      abandon: (reason) => {
        this.#unknown ??= reason;
        this.#world.stopped = true;
      },
    });
  }

  #violate(property: string, explanation: string, given: Evidence, code?: string): void {
    if (this.#violation !== null || this.#scenario.tolerates?.includes(property)) return;
    const world = this.#world;
    const faultSite = this.#clients?.faultSite?.() ?? null;
    const injectedFaults = this.#clients?.injectedFaults?.() ?? null;
    const evidence = { ...given, ...(faultSite && { faultSite }), ...(injectedFaults && { injectedFaults }) };
    // `problems.forEach(violate)` passes a list as the third argument.
    const named = typeof code === "string" && { code };
    const origin = world.originUs > 0 && { originUs: world.originUs };
    this.#violation = { property, ...named, explanation, evidence, event: world.events, atUs: world.now, ...origin };
    world.tell(() => `violated ${property}: ${explanation}`, noticeEvent({ kind: "violation", property, explanation }));
    world.stopped = true;
  }

  #result(exemption: string | null): RunResult {
    const world = this.#world;
    const clients = this.#clients?.tally();
    const ofMonitors: string[] = [];
    for (const { monitor } of this.#monitors) if (monitor.remarks) ofMonitors.push(...(monitor.remarks() ?? []));
    const slowness = this.#slowness();
    if (slowness !== null) ofMonitors.push(`runs are slow, because ${slowness}`);
    const isUnchecked =
      this.#player !== null && this.#endsBeforeHeal && this.#awaited.length > 0 && this.#violation === null;
    const ofScript = [
      ...(this.#player?.hasSkipped === true ? [SKIPPED_EVENTS] : []),
      ...(isUnchecked ? [NO_HEAL] : []),
    ];
    const ofSuite = [
      ...(this.#suite.remarks?.(this.#scenario) ?? []),
      ...(this.#clients?.remarks?.() ?? []),
      ...remarksOnComponent(this.#suite, this.#scenario),
      ...remarksOnTolerated(this.#scenario),
    ];
    const remarks = [...new Set([...ofSuite, ...ofMonitors, ...ofScript])];
    const faultCounts: Record<string, number> = {};
    for (const [kind, count] of world.faultCounts) faultCounts[kind] = count;
    const missed = this.#missed();
    const obligations = joinCounts([
      this.#clients?.obligations?.(),
      ...this.#monitors.map(({ monitor }) => obligationsOf(monitor)),
    ]);
    // A walk has few steps, and spreading the optional fields would take as long as several of them.
    const result: Draft<RunResult> = {
      verdict: this.#verdict(),
      hash: world.hash.digest(),
      events: world.events,
      virtualUs: world.now,
      reached: [...this.#reached].sort(),
      faultCounts,
      struck: faultCounts,
      coverage: world.coverage.table(),
      excuse: exemption,
      choices: this.#agenda instanceof ChosenAgenda ? this.#agenda.choices : [],
    };
    if (this.#exemptObjects.length > 0) result.exemptObjects = this.#exemptObjects;
    if (missed.length > 0) result.missed = missed;
    if (clients !== undefined) result.clients = clients;
    if (remarks.length > 0) result.remarks = remarks;
    if (obligations !== undefined) {
      result.obligations = obligations;
      const doubts = countsBySubject(obligations, "property/undoubted");
      if (Object.keys(doubts).length > 0) result.doubts = doubts;
    }
    return result;
  }

  #missed(): readonly MissedAction[] {
    const faults = this.#scenario.faults.flatMap((_, index): MissedAction[] => {
      const hasTarget = this.#faults.attempts.get(index);
      return hasTarget ? [] : [{ list: "faults", index, cause: hasTarget === undefined ? "untriggered" : "noTarget" }];
    });
    const operations = [...this.#untriggered].map(
      (index) => ({ list: "workload", index, cause: "untriggered" }) as const,
    );
    const skipped = [...this.#world.skippedOperations].map(
      ([index, reason]) => ({ list: "workload", index, cause: "noTarget", reason }) as const,
    );
    return [...faults, ...operations, ...skipped];
  }

  #verdict(): Verdict {
    if (this.#violation !== null) return { kind: "violated", violation: this.#violation };
    const unknown = this.#unknown ?? this.#undecided;
    if (unknown !== null) return { kind: "unknown", reason: unknown };
    return { kind: "holds" };
  }
}

/** The exempt objects of a run, each once, with the reason of the first property that names it. */
export function distinctExemptions({ exemptObjects = [] }: Pick<RunResult, "exemptObjects">): readonly Exemption[] {
  return exemptObjects.filter(({ object }, i) => exemptObjects.findIndex((one) => one.object === object) === i);
}

/**
 * Returns the reason why a run could not converge: the exemption of the whole run, or else that of an object that the
 * system (not the object itself) blocks. Returns null if there is neither.
 */
export function obstacleOf({ excuse, exemptObjects }: Pick<RunResult, "excuse" | "exemptObjects">): string | null {
  const blocked = exemptObjects?.find(({ isInherent }) => isInherent !== true);
  return excuse ?? (blocked === undefined ? null : `${blocked.reason}: ${blocked.object}`);
}

/**
 * Returns the id of a request of the workload.
 *
 * @param index the index of the operation in the workload
 * @param number the index of the request among that operation's requests, from 0
 */
export function requestId(index: number, number: number): RequestId {
  return number === 0 ? `op${index}` : `op${index}.${number}`;
}
