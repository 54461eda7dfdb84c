/** The global states of a system, as rows of integers, and the transitions between them. */

import { GAP_US, LATENCY_MAX_US } from "../simulator/script/agenda.ts";
import type { Allowed } from "../simulator/script/schema.ts";
import type { Connections } from "./connections.ts";
import type { Failures } from "./failures.ts";
import type { Folds } from "./folds.ts";
import type { Histories, History } from "./histories.ts";
import type { Deliveries, Inbox, Inboxes } from "./inboxes.ts";
import type { CandidateViolation } from "./judge.ts";
import {
  alternativesOf,
  idleOutcome,
  type Local,
  type Message,
  type Origin,
  type Outcome,
  type Processes,
  type Stimulus,
} from "./processes.ts";
import type { Timeline } from "./timeline.ts";
import { IMPOSSIBLE, type Track, type Transition } from "./tracks.ts";
import { BOUND_NAMES, type Bounds, limitOf } from "./types.ts";
import type { Deadline, Zones } from "./zones.ts";

/**
 * The columns that all processes share, at the start of a row. The counters stay 0 for a bound that is unlimited. Then
 * come two columns for each process: the id of its state, and the id of its inbox. In a search with a fold, `history`
 * holds the id of the fold's value. The columns of the tracks come last.
 */
export const COLUMN = { requests: 0, timers: 1, crashes: 2, duplicates: 3, history: 4, zone: 5 } as const;
export const SHARED_COLUMNS = 6;

export function localColumn(process: number): number {
  return SHARED_COLUMNS + 2 * process;
}

export function inboxColumn(process: number): number {
  return SHARED_COLUMNS + 2 * process + 1;
}

/** A transition. */
export interface Move extends Origin {
  readonly outcome: Outcome;
}

/** Receives a successor. The array `next` is reused for the following one. */
export type Visitor = (next: Int32Array, local: Local, stimulus: Stimulus, outcome: Outcome) => void;

/** The rules that decide which transitions a state has. */
export interface Rules {
  readonly processes: Processes;
  readonly inboxes: Inboxes;
  /** Null if no property reads the history. */
  readonly histories: Histories | null;
  /** Null if the search has no fold. Otherwise `histories` is null. */
  readonly folds: Folds | null;
  /** Null if any timer may fire at any time. */
  readonly zones: Zones | null;
  readonly tracks: readonly Track[];
  /** The track of the time, if a machine reads its clock. */
  readonly timeline: Timeline | null;
  /** The tracks of the failure assumptions and of TCP, if the system has them. */
  readonly failures: Failures | null;
  readonly connections: Connections | null;
  readonly allowed: Allowed;
  readonly bounds: Bounds;
  /** Whether messages to a process are lost when it is down or goes down, as over TCP. */
  readonly isConnected: boolean;
  /**
   * `disturbed`: anything within the bounds may happen. After the disturbances, processes that are down start first,
   * and then timers fire when all messages have arrived (`patient`) or at any time (`eager`). `ordered` is like
   * `patient`, but with one fixed order of the messages.
   */
  readonly phase: "disturbed" | "ordered" | "patient" | "eager";
  readonly hasClients: boolean;
  /** Whether a request that changes nothing is no transition. */
  readonly skipsIdleRequests: boolean;
  /** Whether a process that is down starts before anything else happens, in every phase. */
  readonly restartsAtOnce: boolean;
  /** Whether steps that change nothing are transitions too. */
  readonly hasAllSteps: boolean;
  /** Returns the stimuli for the request with a number. */
  requestsTo(process: number, n: number): readonly Stimulus[];
}

/** The position of the bound on messages in {@link StateSpace.isCut}. */
const MESSAGES = 4;

export class StateSpace {
  readonly rules: Rules;
  readonly count: number;
  readonly columns: number;
  /** For each bound, in the order of `BOUND_NAMES`, whether it has kept a transition from happening. */
  readonly isCut = BOUND_NAMES.map(() => false);
  /** Called once for each delivery that changes a process. */
  onNewDelivery: ((local: Local, stimulus: Stimulus) => void) | null = null;
  readonly #limits: readonly number[];
  readonly #messagesMax: number;
  readonly #isDisturbed: boolean;
  /** For each process, its states by id. */
  readonly #locals: readonly (readonly Local[])[];
  readonly #mayCrash: boolean;
  /** The tracks that apply in this phase. */
  readonly #tracks: readonly Track[];
  readonly #hasAllDeliveries: boolean;
  readonly #next: Int32Array;
  #row: Int32Array;
  #boots: readonly (readonly Move[])[] | undefined;
  #visit: Visitor = () => {};

  constructor(rules: Rules) {
    const { bounds, allowed, processes } = rules;
    this.rules = rules;
    this.count = processes.locals.length;
    this.columns = localColumn(this.count) + rules.tracks.length;
    this.#limits = [bounds.requests, bounds.timers, bounds.crashes, bounds.duplicates].map(limitOf);
    this.#messagesMax = limitOf(bounds.messages);
    this.#isDisturbed = rules.phase === "disturbed";
    this.#tracks = rules.tracks.filter(({ outlastsFaults }) => this.#isDisturbed || outlastsFaults);
    this.#hasAllDeliveries = rules.hasAllSteps || this.#tracks.some(({ seesAllDeliveries }) => seesAllDeliveries);
    this.#locals = processes.locals.map(({ items }) => items);
    this.#mayCrash = (allowed.crash ?? allowed.kill) !== undefined;
    this.#next = new Int32Array(this.columns);
    this.#row = this.#next;
  }

  localOf(row: Int32Array, process: number): Local {
    return this.#locals[process]![row[localColumn(process)]!]!;
  }

  inboxOf(row: Int32Array, process: number): Inbox {
    return this.rules.inboxes.pools[process]!.items[row[inboxColumn(process)]!]!;
  }

  deliveriesOf(row: Int32Array, process: number): Deliveries {
    return this.rules.inboxes.deliveriesOf(this.inboxOf(row, process));
  }

  historyOf(row: Int32Array): History | null {
    return this.rules.histories?.pool.items[row[COLUMN.history]!] ?? null;
  }

  /** The number of initial states: one for each combination of the choices that the processes make when they start. */
  get initialCount(): number {
    return this.#firstBoots().reduce((product, { length }) => product * length, 1);
  }

  /** Returns a state in which all processes have started, and the moves that start them. */
  initial(number: number): { readonly row: Int32Array; readonly boots: readonly Move[] } {
    const { zones } = this.rules;
    let rest = number;
    const boots = this.#firstBoots().map((all) => {
      const boot = all[rest % all.length]!;
      rest = Math.floor(rest / all.length);
      return boot;
    });
    const next = new Int32Array(this.columns);
    for (const { local } of boots) next[localColumn(local.process)] = local.id;
    for (const { local, stimulus, outcome } of boots) {
      const row = next.slice();
      next[localColumn(local.process)] = outcome.next.id;
      this.#deliver(next, this.rules.connections?.route(this, next, stimulus, outcome, true) ?? outcome, true);
      this.#fold(next, outcome);
      this.#track({ space: this, row, next, local, stimulus, outcome, leavesCopy: false, isInitial: true });
      if (outcome.failure !== null) break;
    }
    if (zones !== null) next[COLUMN.zone] = zones.starting(this.deadlinesOf(next)).id;
    return { row: next, boots };
  }

  /** Returns the alternatives for the first start of each process. */
  #firstBoots(): readonly (readonly Move[])[] {
    const { processes } = this.rules;
    this.#boots ??= this.#locals
      .map((_, process) => processes.initial(process))
      .map((local) => {
        const stimulus = processes.signal(local.process, "restart");
        return alternativesOf(processes.whole(local, stimulus)).map((outcome) => ({ local, stimulus, outcome }));
      });
    return this.#boots;
  }

  /**
   * Calls `visit` for each successor of a state.
   *
   * @param asleep a bit for each process whose ordinary steps need not be tried; see {@link isOrdinary}
   */
  expand(row: Int32Array, asleep: number, visit: Visitor): void {
    this.#row = row;
    this.#visit = visit;
    const { phase, histories } = this.rules;
    const isDisturbed = this.#isDisturbed;
    if (!isDisturbed && (this.#restartFirst(false) || (phase === "ordered" && this.#deliverFirst()))) return;
    const mayFire = isDisturbed || phase === "eager" || this.isQuiet(row);
    const hasCrashes = this.#mayCrash && this.#isWithin(COLUMN.crashes);
    if (this.rules.restartsAtOnce && this.#restartFirst(hasCrashes)) return;
    if (this.#messagesMax < Number.POSITIVE_INFINITY && this.#takeOwnMessage(hasCrashes)) return;
    const hasRequests = isDisturbed && this.rules.hasClients && this.#isWithin(COLUMN.requests);
    // Without crashes, no process is down.
    const isIdleIfAsleep = this.#limits[COLUMN.crashes] === 0 && !hasRequests && histories === null;
    for (let process = 0; process < this.count; process++) {
      const isAsleep = ((asleep >>> process) & 1) === 1;
      if (isAsleep && isIdleIfAsleep) continue;
      const local = this.localOf(row, process);
      if (local.state === null) this.#expandDown(local, hasCrashes);
      else if (!isAsleep || hasCrashes || histories !== null) {
        this.#expandDeliveries(local, isAsleep, hasCrashes);
        if (mayFire) this.#expandTimers(local, isAsleep, hasCrashes);
        if (hasCrashes) this.#stop(local);
      }
      if (hasRequests) this.#expandRequests(local, hasCrashes);
    }
    if (this.#tracks.length > 0) this.#expandTracks();
  }

  #expandTracks(): void {
    for (const track of this.#tracks)
      for (const stimulus of track.movesIn?.(this, this.#row) ?? []) {
        const local = this.localOf(this.#row, stimulus.process);
        const counter = stimulus.kind === "wait" ? COLUMN.timers : stimulus.kind === "reset" ? COLUMN.crashes : -1;
        if (this.#prepare(stimulus)) this.#emit(local, stimulus, idleOutcome(local), -1, counter);
      }
  }

  /** Returns whether the tracks admit a stimulus in the present state, and sets the clock for its step. */
  #prepare(stimulus: Stimulus): boolean {
    const tracks = this.#tracks;
    if (tracks.length === 0) return true;
    for (let i = 0; i < tracks.length; i++) if (tracks[i]!.admits?.(this, this.#row, stimulus) === false) return false;
    const { processes, timeline } = this.rules;
    if (timeline !== null) processes.nowUs = timeline.readingFor(this.#row, stimulus);
    return true;
  }

  #stop(local: Local): void {
    const stimulus = this.rules.processes.signal(local.process, "stop");
    if (this.#prepare(stimulus)) this.#emitCrashes(local, stimulus, -1, -1);
  }

  /** Whether a move commutes with such moves of other processes, unless it sends them something. */
  isOrdinary({ kind }: Stimulus, local: Local, { crash, replies }: Outcome): boolean {
    return (kind === "message" || kind === "timer") && local.state !== null && crash === null && replies.length === 0;
  }

  /** Whether no message is in flight. */
  isQuiet(row: Int32Array): boolean {
    for (let process = 0; process < this.count; process++) if (row[inboxColumn(process)] !== 0) return false;
    return true;
  }

  /** Whether a counter can be raised. If not, records that its bound cuts the search. */
  #isWithin(column: number): boolean {
    if (this.#row[column]! < this.#limits[column]!) return true;
    this.isCut[column] = true;
    return false;
  }

  /** Lets the first process that has sent itself a message take it, or crash. Returns false if there is none. */
  #takeOwnMessage(hasCrashes: boolean): boolean {
    const { processes } = this.rules;
    for (let process = 0; process < this.count; process++) {
      const { messages, left } = this.deliveriesOf(this.#row, process);
      const at = messages.findIndex(({ from }) => from === process);
      if (at < 0 || !this.#prepare(messages[at]!)) continue;
      const local = this.localOf(this.#row, process);
      this.isCut[MESSAGES] = true;
      this.#emit(local, messages[at]!, processes.whole(local, messages[at]!), left[at]!, -1);
      if (hasCrashes) this.#emitCrashes(local, messages[at]!, left[at]!, -1);
      if (hasCrashes) this.#stop(local);
      return true;
    }
    return false;
  }

  /** Delivers the first message of the first process that has one. Returns false if there is none. */
  #deliverFirst(): boolean {
    const { processes } = this.rules;
    for (let process = 0; process < this.count; process++) {
      const { messages, left } = this.deliveriesOf(this.#row, process);
      if (messages.length === 0) continue;
      const local = this.localOf(this.#row, process);
      const outcome = local.state === null ? idleOutcome(local) : processes.whole(local, messages[0]!);
      this.#emit(local, messages[0]!, outcome, left[0]!, -1);
      return true;
    }
    return false;
  }

  #restartFirst(hasCrashes: boolean): boolean {
    for (let process = 0; process < this.count; process++) {
      const local = this.localOf(this.#row, process);
      if (local.state === null && this.#restart(local, hasCrashes)) return true;
    }
    return false;
  }

  /** Returns false if the tracks keep the process down. */
  #restart(local: Local, hasCrashes: boolean): boolean {
    const { processes } = this.rules;
    const stimulus = processes.signal(local.process, "restart");
    if (!this.#prepare(stimulus)) return false;
    this.#emit(local, stimulus, processes.whole(local, stimulus), -1, -1);
    if (hasCrashes) this.#emitCrashes(local, stimulus, -1, -1);
    return true;
  }

  #expandDown(local: Local, hasCrashes: boolean): void {
    this.#restart(local, hasCrashes);
    // Any other network can lose a message at any time.
    if (this.rules.inboxes.kind !== "reliable") return;
    const { messages, left } = this.deliveriesOf(this.#row, local.process);
    for (const [i, message] of messages.entries())
      if (this.#prepare(message)) this.#emit(local, message, idleOutcome(local), left[i]!, -1);
  }

  #expandDeliveries(local: Local, isAsleep: boolean, hasCrashes: boolean): void {
    const { processes, inboxes } = this.rules;
    const inbox = this.#row[inboxColumn(local.process)]!;
    if (inbox === 0) return;
    const { messages, left } = this.deliveriesOf(this.#row, local.process);
    for (let i = 0; i < messages.length; i++) {
      const message = messages[i]!;
      if (!this.#prepare(message)) continue;
      const known = local.whole[message.id];
      const outcome = known ?? processes.whole(local, message);
      const isOnNetwork = message.from !== local.process;
      if (known === undefined && isOnNetwork) this.onNewDelivery?.(local, message);
      // A delivery that does nothing leads nowhere new, if the message need not arrive anyway.
      const isUseless = outcome === local.idle && isOnNetwork && inboxes.kind !== "reliable" && !this.#hasAllDeliveries;
      if (isUseless && !hasCrashes) continue;
      const mayStay = isOnNetwork && inboxes.kind === "unordered" && this.#isWithin(COLUMN.duplicates);
      if (!isUseless && (!isAsleep || mayReply(outcome))) {
        this.#emit(local, message, outcome, left[i]!, -1);
        if (mayStay) this.#emit(local, message, outcome, inbox, COLUMN.duplicates);
      }
      if (!hasCrashes) continue;
      this.#emitCrashes(local, message, left[i]!, -1);
      if (mayStay) this.#emitCrashes(local, message, inbox, COLUMN.duplicates);
    }
  }

  #expandTimers(local: Local, isAsleep: boolean, hasCrashes: boolean): void {
    const { firings } = local;
    for (let i = 0; i < firings.length; i++) {
      if (!this.#prepare(firings[i]!)) continue;
      const outcome = this.rules.processes.whole(local, firings[i]!);
      if (!isAsleep || mayReply(outcome)) this.#emit(local, firings[i]!, outcome, -1, COLUMN.timers);
      if (hasCrashes) this.#emitCrashes(local, firings[i]!, -1, COLUMN.timers);
    }
  }

  #expandRequests(local: Local, hasCrashes: boolean): void {
    const n = this.#row[COLUMN.requests]!;
    for (const request of this.rules.requestsTo(local.process, n)) {
      if (!this.#prepare(request)) continue;
      const outcome = local.state === null ? idleOutcome(local) : this.rules.processes.whole(local, request);
      if (outcome === local.idle && this.rules.skipsIdleRequests) continue;
      this.#emit(local, request, outcome, -1, COLUMN.requests);
      if (hasCrashes && local.state !== null) this.#emitCrashes(local, request, -1, COLUMN.requests);
    }
  }

  #emitCrashes(local: Local, stimulus: Stimulus, inbox: number, counter: number): void {
    for (const outcome of this.rules.processes.crashing(local, stimulus))
      this.#emit(local, stimulus, outcome, inbox, counter);
  }

  #emit(local: Local, stimulus: Stimulus, first: Outcome, inbox: number, counter: number): void {
    for (let outcome: Outcome | null = first; outcome !== null; outcome = outcome.alternative)
      this.#emitOne(local, stimulus, outcome, inbox, counter);
  }

  /**
   * Builds a successor, and visits it unless it is impossible or beyond the bounds.
   *
   * @param inbox the id of the process's inbox without the delivered message, or -1
   * @param counter the column of the counter that the move raises, or -1
   */
  #emitOne(local: Local, stimulus: Stimulus, outcome: Outcome, inbox: number, counter: number): void {
    if (outcome.isExcluded) return;
    const { histories, zones, connections } = this.rules;
    const row = this.#row;
    const next = this.#next;
    const { process } = local;
    for (let i = 0; i < next.length; i++) next[i] = row[i]!;
    next[localColumn(process)] = outcome.next.id;
    if (inbox >= 0) next[inboxColumn(process)] = inbox;
    if (connections !== null) outcome = connections.route(this, next, stimulus, outcome, false);
    if (outcome.crash !== null) this.#clearInbox(next, process);
    let isChanged = this.#deliver(next, outcome) || outcome.next !== local || outcome.failure !== null;
    if (histories !== null) {
      const { replies } = outcome;
      const step = { stimulus, replies, wasDown: local.state === null, isDown: outcome.next.state === null };
      if (replies.length > 0 || step.isDown || stimulus.kind === "request")
        next[COLUMN.history] = histories.after(this.historyOf(row)!, step).id;
    }
    this.#fold(next, outcome);
    if (zones !== null && !isSilent(stimulus) && !this.#passTime(next, stimulus, outcome)) return;
    if (this.#tracks.length > 0) {
      if (isChanged && counter >= 0 && !this.#isWithin(counter)) return;
      const leavesCopy = counter === COLUMN.duplicates;
      if (!this.#track({ space: this, row, next, local, stimulus, outcome, leavesCopy, isInitial: false })) return;
      for (const { column } of this.#tracks) isChanged ||= next[column] !== row[column];
    }
    isChanged ||= next[inboxColumn(process)] !== row[inboxColumn(process)] || counter === COLUMN.requests;
    isChanged ||= next[COLUMN.history] !== row[COLUMN.history] || next[COLUMN.zone] !== row[COLUMN.zone];
    if (!isChanged && !this.rules.hasAllSteps) return;
    if (counter >= 0 && this.#limits[counter] !== Number.POSITIVE_INFINITY) {
      if (!this.#isWithin(counter)) return;
      next[counter]!++;
    }
    if (outcome.crash !== null && this.#limits[COLUMN.crashes] !== Number.POSITIVE_INFINITY) next[COLUMN.crashes]!++;
    const surplus = this.#messagesMax === Number.POSITIVE_INFINITY ? 0 : this.#countInFlight(next) - this.#messagesMax;
    if (surplus <= 0) this.#visit(next, local, stimulus, outcome);
    else this.#lose(surplus, 0, 0, { local, stimulus, outcome });
  }

  /** Sets the columns of the tracks in a successor. Returns false if one of them rules the move out. */
  #track(transition: Transition): boolean {
    for (const track of this.#tracks) {
      const id = track.after(transition);
      if (id === IMPOSSIBLE) return false;
      transition.next[track.column] = id;
    }
    return true;
  }

  #fold(row: Int32Array, { change }: Outcome): void {
    if (change !== null) row[COLUMN.history] = this.rules.folds!.after(row[COLUMN.history]!, change);
  }

  /** Returns the violation that the fold or a track has found on the way to a state, or null. */
  candidateIn(row: Int32Array): CandidateViolation | null {
    const { folds } = this.rules;
    for (let i = 0; i < this.#tracks.length; i++) {
      const candidate = this.#tracks[i]!.candidateIn?.(row);
      if (candidate) return candidate;
    }
    return folds === null ? null : folds.candidateOf(row[COLUMN.history]!);
  }

  /** Returns the messages between different processes. */
  inFlight(row: Int32Array): readonly Message[] {
    return this.rules.inboxes.pools.flatMap(({ items }, process) =>
      items[row[inboxColumn(process)]!]!.messages.filter(({ from }) => from !== process),
    );
  }

  #countInFlight(row: Int32Array): number {
    let count = 0;
    for (let process = 0; process < this.count; process++) count += this.inboxOf(row, process).losable;
    return count;
  }

  /**
   * Visits the successor once for each way to lose `count` of its messages, from a process and a position in its inbox
   * on. Messages are lost only when there are too many, because an earlier loss would show nothing more.
   */
  #lose(count: number, firstProcess: number, firstPosition: number, move: Move): void {
    const { inboxes } = this.rules;
    const next = this.#next;
    this.isCut[MESSAGES] = true;
    if (count === 0) this.#visit(next, move.local, move.stimulus, move.outcome);
    if (count === 0 || inboxes.kind === "reliable") return;
    for (let process = firstProcess; process < this.count; process++) {
      const id = next[inboxColumn(process)]!;
      const smaller = inboxes.lossesOf(process, id);
      for (let position = process === firstProcess ? firstPosition : 0; position < smaller.length; position++) {
        next[inboxColumn(process)] = smaller[position]!;
        this.#lose(count - 1, process, position, move);
      }
      next[inboxColumn(process)] = id;
    }
  }

  /** Removes the messages that a crash destroys: those from the process itself, and those of its connections. */
  #clearInbox(row: Int32Array, process: number): void {
    const { inboxes, isConnected } = this.rules;
    const { messages } = this.inboxOf(row, process);
    const staying = isConnected ? [] : messages.filter(({ from }) => from !== process);
    if (staying.length < messages.length) row[inboxColumn(process)] = inboxes.of(process, staying).id;
  }

  /**
   * Puts the messages of a step into the inboxes. Returns whether any inbox has changed.
   *
   * @param isInitial whether the step is a first start, whose messages also reach the processes that start after it
   */
  #deliver(row: Int32Array, { batches }: Outcome, isInitial = false): boolean {
    const needsReceiver = !isInitial && this.rules.isConnected && this.rules.connections === null;
    let isChanged = false;
    for (let i = 0; i < batches.length; i++) {
      const batch = batches[i]!;
      if (needsReceiver && this.localOf(row, batch.to).state === null) continue;
      const before = row[inboxColumn(batch.to)]!;
      const after = this.rules.inboxes.add(before, batch);
      row[inboxColumn(batch.to)] = after;
      isChanged ||= after !== before;
    }
    return isChanged;
  }

  // ---- Time

  /** Returns all deadlines of a state, as if they had just been started. */
  deadlinesOf(row: Int32Array): readonly Deadline[] {
    const deadlines: Deadline[] = [];
    for (let process = 0; process < this.count; process++) {
      for (const { name, minUs, maxUs } of this.localOf(row, process).timers)
        deadlines.push({ process, name, minUs, maxUs });
      if (this.inboxOf(row, process).messages.some(({ from }) => this.#isUrgent(from, process)))
        deadlines.push({ process, name: null, minUs: LATENCY_MAX_US + GAP_US, maxUs: LATENCY_MAX_US + GAP_US });
    }
    return deadlines;
  }

  /** Whether a message has a deadline. One that may be lost is treated as if it could also be late. */
  #isUrgent(from: number, to: number): boolean {
    const { allowed, phase } = this.rules;
    return phase === "disturbed" && (from === to || (allowed.delay ?? allowed.loss) === undefined);
  }

  /** Sets the zone of a successor. Returns false if the deadlines do not allow the move. */
  #passTime(next: Int32Array, stimulus: Stimulus, { started, batches }: Outcome): boolean {
    const { zones, allowed, phase } = this.rules;
    const zone = zones!.pool.items[this.#row[COLUMN.zone]!]!;
    const { kind, process } = stimulus;
    const positionOf = (owner: number, name: string | null) =>
      zone.deadlines.findIndex((one) => one.process === owner && one.name === name);
    const after = this.deadlinesOf(next).map((deadline) => {
      // The deadline of an inbox is that of its newest message, which is never too early for the others.
      const starts =
        deadline.name === null
          ? batches.some(
              ({ to, messages }) => to === deadline.process && messages.some(({ from }) => this.#isUrgent(from, to)),
            )
          : deadline.process === process && started.includes(deadline.name);
      return starts ? deadline : positionOf(deadline.process, deadline.name);
    });
    const isDisturbed = phase === "disturbed";
    const isOwnMessage = kind === "message" && stimulus.from === process;
    const result = zones!.after(zone, {
      when: kind === "timer" ? "timer" : !isDisturbed ? "now" : isOwnMessage ? "any" : "later",
      fired: kind === "timer" ? positionOf(process, stimulus.name) : -1,
      // A message or a request may have reached a paused process before the deadlines that have passed since.
      punctual: !isDisturbed || allowed.pause === undefined ? "all" : kind === "timer" ? process : "none",
      after,
    });
    if (result !== null) next[COLUMN.zone] = result.id;
    return result !== null;
  }
}

/** Whether a move only steers the search, and is no event of a run. */
export function isSilent({ kind }: Stimulus): boolean {
  return kind === "hold" || kind === "isolate";
}

function mayReply({ replies, alternative }: Outcome): boolean {
  return replies.length > 0 || alternative !== null;
}
