import type { MachineTypes, Micros, ProcessId } from "../../../models/kernel/index.ts";
import { fieldOf } from "../simulator/collections.ts";
import type { Process, Timer } from "../simulator/process.ts";
import { randomBits, randomUniform, type StreamKey } from "../simulator/random.ts";
import {
  type Choice,
  type Crash,
  type CrashInStep,
  type Director,
  type Pending,
  type ScriptedAgenda,
  withinAssumptions,
} from "../simulator/script/agenda.ts";
import { nameOf, targetOf } from "../simulator/script/player.ts";
import type { World } from "../simulator/world.ts";
import { choiceOf, type Move, moveOf, type Prefix, pickOf, shapeOfMessage } from "./prefix.ts";
import { type Readiness, roleOf } from "./receivers.ts";
import { type Settings, settingsOf } from "./settings.ts";
import { shapeOf } from "./shapes.ts";

const KINDS = ["timer", "operation", "late", "duplicate", "crash", "restart", "wait"] as const;

/** The `rank` of a message that is held back. A ready message has its priority, from 0 up. */
const HELD = -2;
const UNSEEN = -1;
/** The `rank` of a message that was sent to or by an isolated process. It arrives only if nothing else can happen. */
const CUT_OFF = -3;
/** The probability that a walk keeps isolating the process that was isolated at the end of its prefix. */
const SAME_ISOLATION = 0.4;

/** The shapes of the inputs that are neither messages nor timers. */
const BOOT = 1;
const OPERATION = 2;

/** The limits that all walks of a group share. */
export interface WalkScope {
  /** Returns the next operation, given the previous one, a random integer and the preferred process, or null. */
  operationOf(this: void, previous: object | undefined, draw: number, preferred: ProcessId | undefined): object | null;
  /** The time by which the faults must end. A protocol may rely on that, for instance if its backoff has no limit. */
  readonly untilUs: Micros;
  readonly readiness: Readiness;
}

/** A walk ends early if deadlines force this many events for each of its choices. */
const EVENTS_PER_CHOICE = 8;

/** The maximum number of times in a row that a timer without visible effect, such as a tick, fires for free. */
const TICKS_MAX = 64;

/** A power failure draws the losses of this many files. Any further files lose all their unsynced records. */
const FILES_MAX = 4;

/**
 * Chooses the events of a short run at random: the next delivery, loss, duplicate, timer, operation or crash.
 *
 * Uniform choices seldom reach a deep bug, because most of them disturb the protocol before it has got anywhere. So a
 * walk delivers all messages except those of a few groups, and does other things mostly when nothing is left to
 * deliver. The groups change from time to time, and held messages may arrive much later.
 */
export class Walker<T extends MachineTypes> implements Director<T> {
  readonly #settings: Settings;
  /** The operations that the walk has performed. */
  readonly workload: object[] = [];
  /** The random integer from which each of them was made. */
  readonly operationDraws: number[] = [];
  /** Whether the last operation was refused. */
  #isRefused = false;
  readonly moves: Move[] = [];
  readonly startKey: StreamKey;
  /** The number of choices that machines have made since the last move. */
  #picks = 0;
  readonly #prefix: Prefix;
  /** The number of the moves of the prefix that are done. */
  #repeated = 0;
  #isRepeating = true;
  /** The index of the isolated process, or -1. Many bugs need a process that has missed several rounds. */
  #isolated = -1;
  readonly #key: StreamKey;
  /** The number of events at which the walk ends, forced ones included; 0 during the prefix. */
  #eventsMax = 0;
  readonly #scope: WalkScope;
  readonly #weights = new Float64Array(KINDS.length);
  /** The number of processes, or 0 if this walk isolates none. */
  #isolableProcesses = 0;
  /** Whether a power failure may treat the files of a disk independently. */
  #hasFiles = false;
  #draws = 0;
  /** The probability that the next choice is not the delivery of a ready message. */
  #impatience = 0;
  /** The number of choices that are left; -1 after the last. */
  #left = 0;
  #crashesLeft = 0;
  #operationsLeft = 0;
  /** Determines which groups are held back, and the priorities of the links. */
  #pattern = 0;
  /** The process that has taken the last step. */
  #last: Process<T> | null = null;
  /** The timer that has just fired, and the number of messages in flight before that. */
  #tick: {
    readonly timer: Timer<T>;
    readonly before: unknown;
    readonly inFlight: number;
    readonly times: number;
  } | null = null;

  /** @param isShort whether the walk ends within a few choices after its prefix */
  constructor(key: StreamKey, prefix: Prefix, scope: WalkScope, isShort: boolean) {
    this.#key = key;
    this.#prefix = prefix;
    this.startKey = prefix.startKey ?? key;
    this.#scope = scope;
    this.#settings = settingsOf(key, isShort);
    this.#crashesLeft = this.#settings.crashesMax;
    this.#pattern = this.#bits();
  }

  /** Whether the latest choice only repeats an earlier walk. */
  get isRepeating(): boolean {
    return this.#isRepeating;
  }

  /** Whether the walk has made its last choice. */
  get isOver(): boolean {
    return this.#left < 0;
  }

  /**
   * Notes that the last operation was refused. It does not count as one of the walk's few operations, and the next one
   * goes to a process that will probably accept it.
   */
  noteRefusal(): void {
    this.#operationsLeft++;
    this.#isRefused = true;
  }

  pick(count: number): number {
    return pickOf(this.moves.at(-1)?.pickKey ?? this.startKey, this.#picks++, count);
  }

  next(agenda: ScriptedAgenda<T>, world: World<T>): Choice<T> | null {
    if (this.#left < 0) return null;
    let choice = this.#nextOfPrefix(agenda, world);
    const { moves } = this.#prefix;
    // Half of the walks let the machine choose again in the last step of their prefix.
    const isNew = choice === null || (this.#repeated === moves.length && randomUniform(this.#key, 0, 7) < 0.5);
    const repeated = isNew ? undefined : moves[this.#repeated - 1];
    if (choice === null) {
      this.#isRepeating = false;
      if (this.#eventsMax === 0) this.#begin(agenda, world);
      if (this.#left > 0 && world.events < this.#eventsMax) {
        const drawn = this.#choose(agenda, world);
        choice = withinAssumptions(drawn, world);
        if (choice !== drawn) this.#crashesLeft++;
      }
    }
    if (choice !== null) {
      const move = moveOf(choice, agenda, world);
      move.pickKey = repeated?.pickKey ?? randomBits(this.#key, this.moves.length, 6) >> 2;
      move.isolated = this.#isolated;
      this.moves.push(move);
      this.#picks = 0;
      return choice;
    }
    this.#left = -1;
    const share = agenda.allowed.loss === undefined ? 0 : this.#settings.lostAtEnd;
    const isLost = ({ sender, rank }: Pending<T>) =>
      sender && share > 0 && (rank === CUT_OFF || this.#random() < share);
    return { kind: "lose", messages: agenda.messages.filter(isLost) };
  }

  /** Returns the next choice that the prefix has, or null after its end. */
  #nextOfPrefix(agenda: ScriptedAgenda<T>, world: World<T>): Choice<T> | null {
    const { moves, operationDraws, changedAt } = this.#prefix;
    while (this.#repeated < moves.length) {
      const isExact = this.#repeated < changedAt;
      this.#isRepeating = isExact && this.#repeated + 1 < moves.length;
      const move = moves[this.#repeated++]!;
      this.#isolated = move.isolated;
      const choice = withinAssumptions(choiceOf(move, isExact, agenda, world), world);
      if (choice === null || this.#isTooLate(choice, agenda)) continue;
      if (choice.kind !== "operation") return choice;
      // The prefix may lack earlier operations, so this one is made again with the next number.
      const draw = operationDraws[choice.index]!;
      this.#addOperation(this.#scope.operationOf(this.workload.at(-1), draw, choice.process?.id)!, draw);
      return { ...choice, index: this.workload.length - 1 };
    }
    return null;
  }

  #addOperation(operation: object, draw: number): void {
    this.workload.push(operation);
    this.operationDraws.push(draw);
    this.#isRefused = false;
  }

  #isTooLate(choice: Choice<T>, { now }: ScriptedAgenda<T>): boolean {
    const atUs =
      choice.kind === "take" ? choice.pending.earliestUs : choice.kind === "wait" ? now + choice.durationUs : 0;
    return atUs > this.#scope.untilUs && atUs > now;
  }

  /** Prepares the free choices. Some of the messages that the prefix has left in flight are held back. */
  #begin({ messages, allowed }: ScriptedAgenda<T>, world: World<T>): void {
    this.#last = world.processes[this.moves.at(-1)?.process ?? -1] ?? null;
    this.#left = this.#settings.length;
    this.#operationsLeft = this.#settings.operationsMax;
    this.#eventsMax = world.events + EVENTS_PER_CHOICE * this.#left;
    const { isolates, keepsCutOff } = this.#settings;
    this.#hasFiles =
      allowed.crashByFile !== undefined &&
      world.system.processes.some(({ machine }) => machine.disk.file !== undefined);
    this.#isolableProcesses = isolates && (allowed.loss ?? allowed.delay) !== undefined ? world.processes.length : 0;
    if (this.#isolableProcesses === 0) this.#isolated = -1;
    else if (this.#isolated < 0 || this.#random() >= SAME_ISOLATION)
      this.#isolated = this.#bits() % this.#isolableProcesses;
    for (const message of messages) {
      const isOld = message.sender !== null && message.sentAfter < this.moves.length;
      message.rank = isOld && this.#random() < this.#settings.staleShare ? HELD : this.#rankOf(message);
      if (keepsCutOff && involves(message, this.moves[message.sentAfter - 1]?.isolated ?? -1)) message.rank = CUT_OFF;
    }
  }

  #choose(agenda: ScriptedAgenda<T>, world: World<T>): Choice<T> | null {
    const settings = this.#settings;
    const tick = this.#nextTick(agenda);
    if (tick !== null) return tick;
    this.#left--;
    if (this.#random() < settings.changeRate) this.#changePattern(agenda);
    const ready = this.#nextReady(agenda);
    const impatience = this.#impatience;
    this.#impatience = settings.impatience;
    if (settings.restartsAtOnce && this.#last?.status === "down")
      return { kind: "restart", process: this.#last, crash: this.#crashAfter(BOOT, agenda) };
    if (ready !== null && this.#random() >= impatience) return this.#take(ready, agenda);
    const weights = this.#weights;
    let total = 0;
    for (let i = 0; i < KINDS.length; i++) total += weights[i] = settings[KINDS[i]!];
    while (total > 1e-9) {
      let i = 0;
      for (let rest = this.#random() * total; i < KINDS.length - 1 && rest >= weights[i]!; i++) rest -= weights[i]!;
      const choice = weights[i] === 0 ? null : this.#other(KINDS[i]!, agenda, world);
      if (choice !== null) return choice;
      total -= weights[i]!;
      weights[i] = 0;
    }
    const any = ready ?? this.#pick(agenda.messages);
    return any === undefined ? null : this.#take(any, agenda);
  }

  /** Fires the last timer again if it has only counted, so that a timeout that is counted in ticks can end. */
  #nextTick(agenda: ScriptedAgenda<T>): Choice<T> | null {
    const tick = this.#tick;
    this.#tick = null;
    if (tick === null || !tick.timer.set || tick.inFlight !== agenda.messages.length || tick.times === TICKS_MAX)
      return null;
    const { state } = tick.timer.event.process!;
    if (tick.before === state || sameFields(tick.before, state)) return null;
    const { timers } = agenda;
    const pending =
      this.#settings.timerOrder === "due"
        ? earliest(timers)
        : timers.findLast(({ event }) => event.payload === tick.timer);
    return pending === undefined || pending.earliestUs > this.#scope.untilUs
      ? null
      : this.#fire(pending, agenda, tick.times + 1, null);
  }

  #fire(pending: Pending<T>, agenda: ScriptedAgenda<T>, times: number, crash: CrashInStep | null): Choice<T> {
    const { process, payload } = pending.event;
    this.#tick = { timer: payload as Timer<T>, before: process!.state, inFlight: agenda.messages.length, times };
    this.#last = process;
    return { kind: "take", pending, crash };
  }

  /** Returns a choice of a kind, or null if none is possible. */
  #other(kind: (typeof KINDS)[number], agenda: ScriptedAgenda<T>, world: World<T>): Choice<T> | null {
    const near = this.#random() < this.#settings.locality ? this.#last : null;
    switch (kind) {
      case "timer": {
        const timer = this.#settings.timerOrder === "due" ? earliest(agenda.timers) : this.#pick(agenda.timers);
        if (timer === undefined || timer.earliestUs > this.#scope.untilUs) return null;
        this.#beforeInput(agenda);
        return this.#fire(timer, agenda, 0, this.#crashAfter(shapeOf(nameOf(timer)), agenda));
      }
      case "operation": {
        const operation = this.#operationsLeft > 0 ? this.#addDrawnOperation(near, world) : null;
        if (operation === null) return null;
        this.#operationsLeft--;
        this.#beforeInput(agenda);
        this.#last = targetOf(operation, world);
        const crash = this.#crashAfter(OPERATION, agenda);
        return { kind, index: this.workload.length - 1, process: this.#last, crash };
      }
      case "late":
      case "duplicate": {
        // TCP has no duplicates, so resets take their place.
        if (kind === "duplicate" && agenda.allowed.reset !== undefined) return this.#reset(near, world);
        const message = this.#pickByShape(kind === "late" ? agenda.messages : agenda.repeatable, near);
        return message && this.#take(message, agenda);
      }
      case "crash": {
        const process = near ?? this.#pick(world.processes)!;
        const crash = process.status === "up" && world.mayStop(process.id) ? this.#crash(agenda) : null;
        if (crash !== null) this.#last = process;
        return crash && { kind: "stop", process, crash };
      }
      case "restart": {
        const process = this.#pick(world.processes.filter(({ status }) => status === "down"));
        return process === undefined ? null : { kind, process, crash: this.#crashAfter(BOOT, agenda) };
      }
      case "wait": {
        // From a millisecond to a second, evenly on a logarithmic scale.
        const scaleUs = 1000 << (this.#bits() % 10);
        const durationUs = scaleUs + (this.#bits() % scaleUs);
        return agenda.now + durationUs > this.#scope.untilUs ? null : { kind, durationUs };
      }
    }
  }

  /** Adds the next operation and returns it, or null if there is none or its receivers would probably ignore it now. */
  #addDrawnOperation(near: Process<T> | null, world: World<T>): object | null {
    for (let i = 0; i < world.processes.length; i++) {
      const draw = this.#bits();
      const operation = this.#scope.operationOf(this.workload.at(-1), draw, i === 0 ? near?.id : undefined);
      if (operation === null) return null;
      const target = this.#settings.aimsOperations || this.#isRefused ? targetOf(operation, world) : null;
      if (target !== null && this.#random() >= this.#readinessOf(target)) continue;
      this.#addOperation(operation, draw);
      return operation;
    }
    return null;
  }

  #readinessOf({ id, status, state }: Process<T>): number {
    return status === "up" ? (this.#scope.readiness.get(roleOf(id, state)) ?? 1) : 0;
  }

  #reset(near: Process<T> | null, { processes, network }: World<T>): Choice<T> | null {
    const process = near ?? this.#pick(processes)!;
    const peer = this.#pick(network.tcp!.peersOf(process.index));
    return peer === undefined ? null : { kind: "reset", process, peer: processes[peer]! };
  }

  #beforeInput(agenda: ScriptedAgenda<T>): void {
    if (this.#random() < this.#settings.isolationChange)
      this.#isolated = (this.#bits() % (this.#isolableProcesses + 1)) - 1;
    if (this.#random() < this.#settings.changeAtInput) this.#changePattern(agenda);
    this.#impatience = Math.max(this.#impatience, this.#settings.burst);
  }

  #take(pending: Pending<T>, agenda: ScriptedAgenda<T>): Choice<T> {
    this.#last = pending.event.process;
    const shape = shapeOfMessage(pending);
    if (randomUniform(this.#key, shape, 1) < this.#settings.triggerShare) this.#impatience = 0.7;
    return { kind: "take", pending, crash: this.#crashAfter(shape, agenda) };
  }

  /** Picks a message to a running process. All shapes are equally likely, however many messages each has. */
  #pickByShape(messages: readonly Pending<T>[], receiver: Process<T> | null): Pending<T> | null {
    const draw = this.#bits();
    let best: Pending<T> | null = null;
    let bestScore = -1;
    for (let i = 0; i < messages.length; i++) {
      const message = messages[i]!;
      const { process } = message.event;
      if (process!.status !== "up" || message.rank === CUT_OFF || involves(message, this.#isolated)) continue;
      const score =
        (process === receiver ? 1 << 24 : 0) +
        ((randomBits(draw, shapeOfMessage(message), 0) & 0xfff) << 12) +
        (randomBits(draw, i, 1) & 0xfff);
      if (score <= bestScore) continue;
      best = message;
      bestScore = score;
    }
    return best;
  }

  /** Ranks new messages, and returns the next of those that are ready. */
  #nextReady({ messages }: ScriptedAgenda<T>): Pending<T> | null {
    const { order } = this.#settings;
    let best: Pending<T> | null = null;
    let count = 0;
    if (this.#settings.holdsRepeats) holdRepeats(messages);
    for (const message of messages) {
      if (message.rank === UNSEEN) message.rank = this.#rankOf(message);
      if (message.rank < 0 || message.event.process!.status !== "up") continue;
      count++;
      if (best === null || order === "newest") best = message;
      else if (order === "priority" ? message.rank > best.rank : order === "random" && this.#bits() % count === 0)
        best = message;
    }
    return best;
  }

  #rankOf(message: Pending<T>): number {
    const { event, sender } = message;
    if (involves(message, this.#isolated)) return CUT_OFF;
    const pattern = this.#pattern;
    const priority = randomBits(pattern, event.lane, 0) >>> 8;
    const { heldBy, heldShare } = this.#settings;
    if (sender === null || heldBy === "nothing") return priority;
    const salt =
      heldBy === "message"
        ? this.#bits()
        : heldBy === "link" || heldBy === "partition"
          ? 1
          : shapeOfMessage(message) + 2;
    if (heldBy !== "partition" && heldBy !== "partitionByShape")
      return randomUniform(pattern, event.lane, salt) < heldShare ? HELD : priority;
    const isCutOff = ({ index }: Process<T>) => randomUniform(pattern, index, salt) < heldShare;
    return isCutOff(sender) === isCutOff(event.process!) ? priority : HELD;
  }

  #changePattern({ messages }: ScriptedAgenda<T>): void {
    this.#pattern = this.#bits();
    for (const message of messages)
      if (message.rank >= 0 || (message.rank === HELD && this.#random() < this.#settings.releaseShare))
        message.rank = this.#rankOf(message);
  }

  /** Decides whether a crash interrupts the step for an input of this shape, or follows it at once. */
  #crashAfter(shape: number, agenda: ScriptedAgenda<T>): CrashInStep | null {
    if (this.#crashesLeft === 0 || randomUniform(this.#key, shape, 2) >= this.#settings.crashShare) return null;
    const crash = this.#random() < 0.4 ? this.#crash(agenda) : null;
    if (crash === null) return null;
    const draw = this.#bits();
    let done: number | undefined;
    return {
      kind: crash.kind,
      keep: crash.keep,
      keepByFile: crash.keepByFile,
      effectsDone: (count) => (done ??= count === 0 || draw & 1 ? count : 1 + ((draw >>> 1) % count)),
    };
  }

  #crash({ allowed }: ScriptedAgenda<T>): Crash | null {
    if (this.#crashesLeft === 0 || (allowed.crash ?? allowed.kill) === undefined) return null;
    this.#crashesLeft--;
    const isKill =
      allowed.crash === undefined || (allowed.kill !== undefined && this.#random() < this.#settings.killShare);
    if (!isKill && this.#hasFiles && this.#random() < 0.5)
      return {
        kind: "crash",
        keep: 0,
        keepByFile: Array.from({ length: FILES_MAX }, () => this.#pick([0, 0, 1, 1000])!),
      };
    return { kind: isKill ? "kill" : "crash", keep: this.#pick([0, 0, 0, 1, 2, 3, 1000])! };
  }

  #bits(): number {
    return randomBits(this.#key, this.#draws++, 0) >>> 1;
  }

  #random(): number {
    return randomUniform(this.#key, this.#draws++, 0);
  }

  #pick<Item>(items: readonly Item[]): Item | undefined {
    return items.length === 0 ? undefined : items[this.#bits() % items.length];
  }
}

/** Holds back each new message that a newer one of the same shape follows on its link. */
function holdRepeats<T extends MachineTypes>(messages: readonly Pending<T>[]): void {
  for (let i = messages.length - 2; i >= 0 && messages[i]!.rank === UNSEEN; i--) {
    const message = messages[i]!;
    for (let j = i + 1; j < messages.length && message.sender !== null && message.rank === UNSEEN; j++)
      if (messages[j]!.event.lane === message.event.lane && shapeOfMessage(messages[j]!) === shapeOfMessage(message))
        message.rank = HELD;
  }
}

/** Whether a message uses the network, and is to or from the process with this index. */
function involves<T extends MachineTypes>({ sender, event }: Pending<T>, process: number): boolean {
  return sender !== null && (sender.index === process || event.process!.index === process);
}

function earliest<T extends MachineTypes>(timers: readonly Pending<T>[]): Pending<T> | undefined {
  let first = timers[0];
  for (const timer of timers) if (timer.dueUs < first!.dueUs) first = timer;
  return first;
}

/** Whether two states have identical top-level fields. */
function sameFields(one: unknown, other: unknown): boolean {
  if (typeof one !== "object" || typeof other !== "object" || one === null || other === null) return false;
  for (const key in other) if (fieldOf(one, key) !== fieldOf(other, key)) return false;
  return true;
}
