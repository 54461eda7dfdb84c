import type { Effect, MachineTypes, Micros } from "../../../../models/kernel/index.ts";
import { type Agenda, TimedAgenda } from "../agenda.ts";
import type { Fault } from "../fault-kinds.ts";
import { ANY_INCARNATION, EVENT, type Process, type Timer, WorldEvent } from "../process.ts";
import { type AffectedInput, affectedInputOf, noticeEvent } from "../trace.ts";
import type { World } from "../world.ts";
import { type Allowed, allowedBy, type Disturbance } from "./schema.ts";
import { describeEffect, fileLossText, lossText, msText } from "./words.ts";

/** The time that passes before each event of a script, except a timer. It is the shortest latency of a timed run. */
export const GAP_US = 100;

/** The longest time that a message may take unless a fault delays it. Timed runs without faults have such latencies. */
export const LATENCY_MAX_US = 4000;

/** A script ends early if more messages are in flight, because the cost of each choice grows with their number. */
export const IN_FLIGHT_MAX = 2000;

/** An event that waits to be chosen. */
export class Pending<T extends MachineTypes> {
  declare readonly event: WorldEvent<T>;
  /** The time at which a timed run would take the event. */
  declare readonly dueUs: Micros;
  declare earliestUs: Micros;
  /** The deadline of the event, which only a pause of its process lets time pass. */
  declare latestUs: Micros;
  /** The sender, for a message that uses the network. Null for all other events, which no fault can lose. */
  declare readonly sender: Process<T> | null;
  /** Whether the event is a message that may overtake earlier ones on its link and be duplicated, or is a duplicate. */
  declare readonly order: "fixed" | "free" | "duplicate";
  declare status: "waiting" | "taken" | "removed";
  /** For a message: how many were sent on its link before it. */
  declare number: number;
  /** For a message: how many choices had been made when it was sent. */
  declare sentAfter: number;
  /** Two numbers that the director may use as it likes. They start at -1. */
  declare rank: number;
  declare shape: number;

  constructor(event: WorldEvent<T>, dueUs: Micros, sender: Process<T> | null, order: Pending<T>["order"]) {
    this.event = event;
    this.dueUs = dueUs;
    this.earliestUs = dueUs;
    this.latestUs = dueUs;
    this.sender = sender;
    this.order = order;
    this.status = "waiting";
    this.number = 0;
    this.sentAfter = 0;
    this.rank = -1;
    this.shape = -1;
  }
}

/** A crash as a director chooses it. */
export interface Crash {
  readonly kind: "crash" | "kill";
  /** The number of pieces of unsynced records that reach the disk. */
  readonly keep: number;
  /** In place of `keep`: the number of unsynced records of each file that reach the disk. */
  readonly keepByFile?: readonly number[] | undefined;
}

/** A crash in the middle of a step. */
export interface CrashInStep extends Crash {
  /** Returns how many of the step's effects are carried out. */
  effectsDone(count: number): number;
}

/** The next event of a run, as its director chooses it. */
export type Choice<T extends MachineTypes> =
  /** A delivery or a timer. A message that was taken before is delivered again. */
  | { readonly kind: "take"; readonly pending: Pending<T>; readonly crash: CrashInStep | null }
  | {
      readonly kind: "operation";
      readonly index: number;
      readonly process: Process<T> | null;
      readonly crash: CrashInStep | null;
    }
  | { readonly kind: "restart"; readonly process: Process<T>; readonly crash: CrashInStep | null }
  | { readonly kind: "stop"; readonly process: Process<T>; readonly crash: Crash }
  | { readonly kind: "reset"; readonly process: Process<T>; readonly peer: Process<T> }
  | { readonly kind: "clockJump"; readonly process: Process<T>; readonly byUs: Micros }
  | { readonly kind: "lose"; readonly messages: readonly Pending<T>[] }
  | { readonly kind: "wait"; readonly durationUs: Micros };

/** Chooses the events of a run: from a script, or at random. */
export interface Director<T extends MachineTypes> {
  /** Returns the next event, or null if there is none. It must be possible now, and allowed by `agenda.allowed`. */
  next(agenda: ScriptedAgenda<T>, world: World<T>): Choice<T> | null;
  /** Decides a machine's choice among `count` values, in the last event or else in the first starts of the processes. */
  pick?(count: number, drawn: number, isFair: boolean): number;
}

/** Returns a choice without a crash that the failure assumptions forbid now, or null if nothing is left of it. */
export function withinAssumptions<T extends MachineTypes>(choice: Choice<T> | null, world: World<T>): Choice<T> | null {
  if (world.system.failures === undefined || choice === null || !("crash" in choice) || choice.crash === null)
    return choice;
  const process = choice.kind === "take" ? choice.pending.event.process : choice.process;
  if (process === null || world.mayStop(process.id)) return choice;
  return choice.kind === "stop" ? null : { ...choice, crash: null };
}

const NOTHING_ALLOWED = allowedBy([]);

/**
 * An event queue in which a director chooses each event, and time follows from the choices.
 *
 * No order of choices can break the rules of time. A timer never fires early: choosing it advances the clock. An event
 * whose deadline would pass happens first, although nobody chose it. If pauses are allowed, that applies only to the
 * events of the process that is about to take a step, because all other processes may be paused.
 */
export class ScriptedAgenda<T extends MachineTypes> implements Agenda<WorldEvent<T>> {
  now: Micros = 0;
  takenDue: Micros = 0;
  allowed: Allowed;
  /** The messages in flight, in the order in which they were sent. */
  readonly messages: Pending<T>[] = [];
  /** The delivered messages that the network may deliver again. */
  readonly repeatable: Pending<T>[] = [];
  readonly timers: Pending<T>[] = [];
  /** All waiting events that have a deadline. */
  readonly #deadlines: Pending<T>[] = [];
  readonly #used = new Set<Fault["kind"]>();
  /** The latest message on each link, by lane. */
  readonly #sent: Pending<T>[] = [];
  readonly #kinds: readonly Fault["kind"][];
  #choices = 0;
  #world!: World<T>;
  #perform!: (index: number) => void;
  #director: Director<T>;
  #isHealed = false;
  /** The chosen event, while events with earlier deadlines are taken first. */
  #chosen: Pending<T> | null = null;
  #chosenCrash: CrashInStep | null = null;
  /** The process that takes a step if the chosen event is an operation or a restart. */
  #actor: Process<T> | null = null;
  /** The crash that must follow the step that was just taken. */
  #crashing: WorldEvent<T> | null = null;
  #byTime: TimedAgenda<WorldEvent<T>> | null = null;

  constructor(kinds: readonly Fault["kind"][], director: Director<T>) {
    this.allowed = allowedBy(kinds);
    this.#kinds = kinds;
    this.#director = director;
  }

  /** @param perform performs the operation of the workload that has this index */
  attach(world: World<T>, perform: (index: number) => void): void {
    this.#world = world;
    this.#perform = perform;
    if (world.system.isTcp === true) this.allowed = allowedBy(this.#kinds, true);
    // A step is one event of a script, so its syncs take no time. A crash can still interrupt them.
    for (const { disk } of world.processes) disk.isInstant = true;
  }

  push(dueUs: Micros, event: WorldEvent<T>): void {
    if (this.#byTime !== null) this.#byTime.push(dueUs, event);
    else if (event.kind === EVENT.deliver) this.#pushMessage(dueUs, event);
    else if (dueUs < Number.POSITIVE_INFINITY) {
      const pending = new Pending(event, dueUs, null, "fixed");
      this.#deadlines.push(pending);
      if (event.kind !== EVENT.timer) return;
      this.timers.push(pending);
      // After the heal a timer keeps its drawn duration, so that no loop relies on a lucky draw in each round.
      if (this.#isHealed) return;
      pending.earliestUs = (event.payload as Timer<T>).earliestUs;
      pending.latestUs = (event.payload as Timer<T>).latestUs;
    }
  }

  #pushMessage(dueUs: Micros, event: WorldEvent<T>): void {
    const from = this.#world.process(event.from);
    const sender = from.host === event.process!.host ? null : from;
    const mayOvertake = sender !== null && event.incarnation === ANY_INCARNATION && this.allowed.disorder !== undefined;
    const pending = new Pending(event, dueUs, sender, mayOvertake ? "free" : "fixed");
    const mayWait = sender !== null && this.allowed.delay !== undefined;
    const previous = this.#sent[event.lane];
    this.#sent[event.lane] = pending;
    pending.number = (previous?.number ?? -1) + 1;
    pending.sentAfter = this.#choices;
    // A timed fault of the scenario may delay the message, and with it the later ones on its link.
    let earliestUs = this.now;
    if (sender !== null)
      for (const one of this.#world.network.link(from, event.process!).troubles) earliestUs += one.delayUs;
    pending.earliestUs = Math.max(earliestUs, previous?.earliestUs ?? 0);
    pending.latestUs = mayWait ? Number.POSITIVE_INFINITY : pending.earliestUs + LATENCY_MAX_US;
    this.messages.push(pending);
    if (!mayWait) this.#deadlines.push(pending);
  }

  pick(count: number, drawn: number, isFair: boolean): number {
    // An event that a deadline forces before the chosen one must not use up the values that are meant for that one.
    const isDirected = this.#byTime === null && this.#chosen === null;
    return isDirected ? (this.#director.pick?.(count, drawn, isFair) ?? drawn) : drawn;
  }

  remove(event: WorldEvent<T>): void {
    // After the script, the event stays in the queue, and its timer ignores it as in a timed run.
    if (this.#byTime !== null) return;
    for (const timer of this.timers) if (timer.event === event) this.#discard(timer, "removed");
  }

  advance(toUs: Micros): void {
    // A script runs without a time limit, and ends with its last event.
    if (toUs > this.now && toUs !== Number.POSITIVE_INFINITY) this.now = toUs;
    this.#byTime?.advance(this.now);
  }

  /**
   * Ends the script, and with it all disturbances. From now on events happen in the order of time.
   *
   * @param loop a director that keeps choosing among the deliveries and timers that are possible without faults
   */
  endScript(loop: Director<T> | null): void {
    // A process that is down cannot be paused, so it has missed the messages that were due.
    const isMissed = ({ event, latestUs }: Pending<T>) => latestUs < this.now && event.process!.status !== "up";
    for (const message of this.messages.filter(isMissed)) this.#discard(message, "removed");
    for (const pending of [...this.messages, ...this.timers]) this.#reportLateness(pending);
    for (const kind of this.#used) this.#world.faultEnds(kind);
    for (const { disk } of this.#world.processes) disk.isInstant = false;
    this.allowed = NOTHING_ALLOWED;
    this.#isHealed = true;
    this.#chosen = null;
    if (loop === null) {
      this.#continueByTime();
      return;
    }
    this.#director = loop;
    for (const timer of this.timers) timer.earliestUs = timer.latestUs = timer.dueUs;
    for (const message of this.messages) {
      if (message.latestUs === Number.POSITIVE_INFINITY) this.#deadlines.push(message);
      message.latestUs = Math.min(message.latestUs, Math.max(this.now, message.earliestUs) + LATENCY_MAX_US);
    }
  }

  #continueByTime(): void {
    const byTime = new TimedAgenda<WorldEvent<T>>();
    byTime.advance(this.now);
    for (const { dueUs, event } of this.messages) byTime.push(dueUs, event);
    for (const { dueUs, event } of this.#deadlines) if (event.kind !== EVENT.deliver) byTime.push(dueUs, event);
    this.#byTime = byTime;
  }

  take(horizonUs: Micros): WorldEvent<T> | null {
    const crashing = this.#crashing;
    this.#crashing = null;
    if (crashing !== null) return crashing;
    while (this.#byTime === null) {
      const chosen = this.messages.length > IN_FLIGHT_MAX ? null : (this.#chosen ?? this.#choose());
      if (chosen === null) {
        if (!this.#isHealed) return null;
        this.#continueByTime();
        break;
      }
      if (chosen.status !== "waiting") {
        // An event that had to come first has delivered the message, or cancelled the timer.
        this.#chosen = null;
        continue;
      }
      const first = this.#predecessorOf(chosen);
      if (first !== null && first.sender !== null && this.allowed.loss !== undefined) {
        this.#lose(first);
        continue;
      }
      const next = first ?? chosen;
      const { event } = next;
      const atUs = next === chosen || event.kind === EVENT.deliver ? this.#timeOf(next) : next.dueUs;
      if (atUs > horizonUs) return null;
      if (atUs > this.now) this.now = atUs;
      this.takenDue = next.dueUs;
      this.#admit(next);
      if (next === chosen) this.#armCrash();
      return event;
    }
    const event = this.#byTime!.take(horizonUs);
    this.now = this.#byTime!.now;
    this.takenDue = this.#byTime!.takenDue;
    return event;
  }

  /** Asks the director for the next event. */
  #choose(): Pending<T> | null {
    for (;;) {
      const choice = this.#director.next(this, this.#world);
      if (choice === null) return null;
      this.#choices++;
      if (choice.kind === "lose") {
        for (const message of choice.messages) this.#lose(message);
        continue;
      }
      this.#chosenCrash = choice.kind === "stop" || !("crash" in choice) ? null : choice.crash;
      this.#chosen = this.#pendingOf(choice);
      return this.#chosen;
    }
  }

  #pendingOf(choice: Exclude<Choice<T>, { readonly kind: "lose" }>): Pending<T> {
    switch (choice.kind) {
      case "take":
        if (this.#world.network.resets.has(choice.pending.event)) this.#loseBefore(choice.pending);
        return choice.pending.status === "taken" ? this.#duplicate(choice.pending) : choice.pending;
      case "operation":
        return this.#action(GAP_US, choice.process, () => this.#perform(choice.index));
      case "restart":
        return this.#action(GAP_US, choice.process, () => this.#world.boot(choice.process.id));
      case "stop":
        return this.#action(GAP_US, null, () => this.#stop(choice.process, choice.crash, ""));
      case "reset":
        return this.#action(GAP_US, null, () => this.#reset(choice.process, choice.peer));
      case "clockJump":
        return this.#action(GAP_US, null, () => this.#jump(choice.process, choice.byUs));
      case "wait":
        return this.#action(choice.durationUs, null, () => {});
    }
  }

  #action(afterUs: Micros, process: Process<T> | null, action: () => void): Pending<T> {
    this.#actor = process;
    const pending = new Pending(actionEvent<T>(action), this.now + afterUs, null, "fixed");
    pending.latestUs = Number.POSITIVE_INFINITY;
    return pending;
  }

  #duplicate({ event, sender, earliestUs }: Pending<T>): Pending<T> {
    const copy = new Pending(event, this.now, sender, "duplicate");
    copy.earliestUs = earliestUs;
    copy.latestUs = Number.POSITIVE_INFINITY;
    return copy;
  }

  /** Returns the time at which an event happens if it is chosen now. */
  #timeOf({ event, earliestUs, latestUs }: Pending<T>): Micros {
    if (event.kind !== EVENT.deliver) return Math.max(this.now, earliestUs);
    // Many messages can be due at once. The gaps between them must not add up to a delay.
    const gapUs = this.allowed.pause === undefined ? Math.max(0, Math.min(GAP_US, latestUs - this.now)) : GAP_US;
    return Math.max(this.now, earliestUs) + gapUs;
  }

  /** Returns the oldest message in flight on the link of a message. */
  #firstOnLink({ event }: Pending<T>): Pending<T> {
    return this.messages.find((other) => other.event.lane === event.lane)!;
  }

  /** Returns the event that must happen before the chosen one, or null if there is none. */
  #predecessorOf(chosen: Pending<T>): Pending<T> | null {
    const { event, earliestUs } = chosen;
    const isMessage = event.kind === EVENT.deliver;
    if (isMessage && (chosen.order === "fixed" || this.#isHealed)) {
      const first = this.#firstOnLink(chosen);
      if (first !== chosen) return this.#predecessorOf(first) ?? first;
    }
    const mayPause = this.allowed.pause !== undefined;
    const process = event.process ?? this.#actor;
    const atUs = this.#timeOf(chosen);
    // A request reaches its process when it is sent, which is after the events that must come first.
    const arrivalUs = event.kind === EVENT.action ? atUs : earliestUs;
    let first: Pending<T> | null = null;
    for (const other of this.#deadlines) {
      if (other.latestUs >= atUs || other === chosen || (first !== null && first.latestUs <= other.latestUs)) continue;
      if (chosen.latestUs <= other.latestUs && chosen.latestUs < atUs) continue;
      // A paused process takes its inputs in the order in which they could have reached it.
      const mayStay = mayPause && other.event.process !== null;
      if (!mayStay || (other.event.process === process && other.latestUs < arrivalUs)) first = other;
    }
    return first;
  }

  /** Takes an event out of the queue, and records the disturbances that it shows. */
  #admit(pending: Pending<T>): void {
    if (pending === this.#chosen) this.#chosen = null;
    if (pending.order === "duplicate")
      this.#reportOn(pending, "disorder", () => `${this.#describe(pending)} is duplicated`);
    else if (!this.#isHealed) this.#reportLateness(pending);
    if (pending.order === "free" && !this.#isHealed) {
      this.repeatable.push(pending);
      const first = this.#firstOnLink(pending);
      if (first !== pending)
        this.#reportOn(
          pending,
          "disorder",
          () => `${this.#describe(pending)} overtakes an earlier ${this.#kindOf(first)}`,
        );
    }
    this.#discard(pending, "taken");
  }

  /** Reports the delay or the pause that explains why an event has not happened before now, if it needs one. */
  #reportLateness(pending: Pending<T>): void {
    const { event, earliestUs, latestUs } = pending;
    const { now } = this;
    if (event.process?.status !== "up" || event.kind === EVENT.resume) return;
    if (now > latestUs)
      this.#reportOn(
        pending,
        "pause",
        () => `${event.process!.id} is paused, so ${this.#describe(pending)} is ${msText(now - latestUs)} late`,
      );
    else if (event.kind === EVENT.deliver && now - earliestUs > LATENCY_MAX_US)
      this.#reportOn(pending, "delay", () => `${this.#describe(pending)} is delayed by ${msText(now - earliestUs)}`);
  }

  #kindOf({ event }: Pending<T>): string {
    return this.#world.system.messageKind(event.payload);
  }

  /** Returns the words for a message or a timer. */
  #describe(pending: Pending<T>): string {
    const { kind, from, process, payload } = pending.event;
    if (kind === EVENT.timer) return `its timer ${(payload as Timer<T>).name}`;
    return `${this.#kindOf(pending)} from ${from} to ${process!.id}`;
  }

  #armCrash(): void {
    const crash = this.#chosenCrash;
    if (crash === null) return;
    let victim: Process<T> | null = null;
    let when = "";
    this.#world.cutNextStep((process, effects) => {
      if (!this.#world.mayStop(process.id)) return effects;
      const done = Math.min(effects.length, crash.effectsDone(effects.length));
      victim = process;
      const next = effects[done];
      if (next !== undefined) when = ` in this step, before it ${describeEffect(next, this.#world)}`;
      return firstEffects(effects, done);
    });
    this.#crashing = actionEvent(() => {
      this.#world.cutNextStep(null);
      if (victim !== null) this.#stop(victim, crash, when);
    });
  }

  #stop(process: Process<T>, { kind, keep, keepByFile }: Crash, when: string): void {
    if (process.status !== "up" || !this.#world.mayStop(process.id)) return;
    const world = this.#world;
    const { id, disk } = process;
    if (kind === "kill") {
      this.#report(kind, () => `${id} is killed${when}`);
      world.kill(id);
    } else if (keepByFile === undefined) {
      const pieces = disk.unsyncedPieces;
      this.#report(kind, () => `${id} loses power${when}${lossText(pieces, keep)}`);
      disk.keepPieces(keep);
      world.losePower(id, false);
    } else {
      const files = disk.unsyncedFiles;
      this.#report("crashByFile", () => `${id} loses power${when}${fileLossText(files, keepByFile)}`);
      disk.keepByFile(keepByFile);
      world.losePower(id, false);
    }
    world.enforceCrashStop(process);
    for (const message of this.messages.filter(isForEndedProcess)) this.#discard(message, "removed");
  }

  #reset(process: Process<T>, peer: Process<T>): void {
    this.#report("reset", () => `the connection between ${process.id} and ${peer.id} breaks`);
    this.#world.network.tcp!.reset(process.index, peer.index);
  }

  #jump({ id, clock }: Process<T>, byUs: Micros): void {
    this.#report("clockJump", () => `${id}'s clock jumps by ${byUs / 1000} ms`);
    clock.offsetUs += byUs;
  }

  /** Loses the messages of a broken connection that are still in flight when its reset arrives. */
  #loseBefore(reset: Pending<T>): void {
    const earlier = this.messages.filter(
      ({ event, number }) => event.lane === reset.event.lane && number < reset.number,
    );
    const previous = earlier.findLastIndex(({ event }) => this.#world.network.resets.has(event));
    for (const message of earlier.slice(previous + 1)) {
      this.#discard(message, "removed");
      this.#world.tell(
        () => `${this.#describe(message)} is lost with its connection`,
        faultLine(affectedInputOf(message.event, true)),
      );
    }
  }

  #lose(message: Pending<T>): void {
    this.#discard(message, "removed");
    this.#reportOn(message, "loss", () => `${this.#describe(message)} is lost`);
  }

  #discard(pending: Pending<T>, status: Pending<T>["status"]): void {
    pending.status = status;
    const { kind } = pending.event;
    if (kind === EVENT.deliver) removeFrom(this.messages, pending);
    else if (kind === EVENT.timer) removeFrom(this.timers, pending);
    if (pending.latestUs !== Number.POSITIVE_INFINITY) removeFrom(this.#deadlines, pending);
  }

  #reportOn({ event }: Pending<T>, disturbance: Disturbance, text: () => string): void {
    this.#report(disturbance, text, affectedInputOf(event, disturbance === "loss"));
  }

  /**
   * Adds a disturbance to the trace, and counts a fault of the kind that allows it, once in a run. That fault lasts until
   * the script ends.
   */
  #report(disturbance: Disturbance, text: () => string, input?: AffectedInput): void {
    const kind = this.allowed[disturbance];
    if (kind === undefined) return;
    this.#world.tell(text, faultLine(input));
    if (this.#used.has(kind)) return;
    this.#used.add(kind);
    this.#world.faultBegins(kind);
  }
}

function faultLine(input: AffectedInput | undefined) {
  return noticeEvent({ kind: "scriptFault", input });
}

function actionEvent<T extends MachineTypes>(action: () => void): WorldEvent<T> {
  return new WorldEvent<T>(EVENT.action, 0, null, 0, "", action);
}

function isForEndedProcess<T extends MachineTypes>({ event }: Pending<T>): boolean {
  return event.incarnation !== ANY_INCARNATION && event.incarnation !== event.process!.incarnation;
}

/** Returns the effects that a process carries out before it crashes. A write at their end is not synced yet. */
export function firstEffects<T extends MachineTypes>(
  effects: readonly Effect<T>[],
  count: number,
): readonly Effect<T>[] {
  const done = effects.slice(0, count);
  const last = done.at(-1);
  return last?.kind === "persist" ? done.with(-1, { ...last, sync: false }) : done;
}

function removeFrom<Item>(list: Item[], item: Item): void {
  let at = list.lastIndexOf(item);
  if (at < 0) return;
  for (; at + 1 < list.length; at++) list[at] = list[at + 1]!;
  list.pop();
}
