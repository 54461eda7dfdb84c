/**
 * Plans in which a few operations overlap, as transactions and rounds of Paxos do. An operation stops halfway and its
 * process pauses, while later ones run until timeouts have passed. Then all that was held back arrives.
 */
import type { Course } from "./course.ts";
import type { Draws } from "./draws.ts";
import type { Played, ProtocolFacts } from "./play.ts";
import { groupOf, quietRound, type Round } from "./round.ts";

/** The values from which each plan draws its number of operations, and its probabilities (swarm testing). */
const SETTINGS = {
  operations: [2, 3, 4, 5, 6],
  /** The probabilities that an operation's broadcasts reach few, that it ends early, and that one shape is held back. */
  obstacles: [
    { partial: 1, cut: 0, held: 0 },
    { partial: 0.7, cut: 0.3, held: 0 },
    { partial: 0, cut: 0.8, held: 0 },
    { partial: 0, cut: 0.3, held: 0.6 },
    { partial: 0.4, cut: 0.4, held: 0.4 },
  ],
  /** The probabilities that a timeout begins an operation, and that timers, a crash and an old message follow it. */
  timeout: [0, 0, 0.5],
  wait: [0, 0.5, 1],
  crash: [0, 0, 0.2],
  oldMessage: [0, 0.5],
};
/** The probabilities that a hindered operation pauses, that a paused one goes on, and that all go on in a copy. */
const SHARES = { pause: 0.7, resume: 0.4, release: 0.6 };
/** The probabilities that all requests of a plan have one kind, and that a crash hits the process of the operation. */
const AIMS = { sameRequestKind: 0.5, ownCrash: 0.5 };
/** The probabilities that a paused operation goes on with a timeout, and that timers fire after all have gone on. */
const TIMERS = { atResume: 0.5, afterRelease: 0.25 };
const CHANGES_MAX = 12;
const SHAPES_MAX = 8;
/** The numbers of timeouts for which an operation waits. Several retries may be needed to outlast a lease or a lock. */
const WAITS = [2, 8, 8];
/** The numbers of draws to find a receiver that has not paused, and an old message that still has an effect. */
const TRIES = { request: 3, oldMessage: 6 };

/** One such plan. */
export class Races {
  readonly #course: Course;
  readonly #facts: ProtocolFacts;
  readonly #draws: Draws;
  readonly #shared: Partial<Round>;
  readonly #paused = new Set<number>();

  constructor(course: Course, facts: ProtocolFacts, draws: Draws) {
    this.#course = course;
    this.#facts = facts;
    this.#draws = draws;
    this.#shared = { addsServices: false, ...(draws.chance(AIMS.sameRequestKind) && { requestKind: draws.bits() }) };
  }

  /** Adds the operations to the plan. Yields copies in which all paused ones go on. */
  *play(): Generator<Course> {
    const draws = this.#draws;
    const { partial, cut, held } = draws.pick(SETTINGS.obstacles);
    const timeout = draws.pick(SETTINGS.timeout);
    const wait = draws.pick(SETTINGS.wait);
    const crash = draws.pick(SETTINGS.crash);
    const oldMessage = draws.pick(SETTINGS.oldMessage);
    if (this.#facts.leaderTest !== null) this.#add({ kind: "run", timeouts: this.#size });
    for (let number = 0, count = draws.pick(SETTINGS.operations); number < count; number++) {
      const obstacles = {
        isPartial: draws.chance(partial),
        heldShape: draws.chance(held) ? draws.below(SHAPES_MAX) : -1,
        ...(draws.chance(cut) && { changes: 1 + draws.below(1 + draws.below(CHANGES_MAX)) }),
      };
      const played = this.#begin(number, obstacles, draws.chance(timeout));
      if (played === null) continue;
      const { process } = played;
      const waits = !played.isCut && draws.chance(wait);
      const waited = waits ? this.#add({ ...obstacles, kind: "run", process, timeouts: draws.pick(WAITS) }) : null;
      const isHindered = (waited ?? played).isCut || obstacles.isPartial || obstacles.heldShape >= 0;
      if (isHindered && draws.chance(SHARES.pause)) this.#paused.add(process);
      if (draws.chance(crash)) this.#add({ kind: "crash", ...(draws.chance(AIMS.ownCrash) && { process }) });
      if (draws.chance(oldMessage)) this.#deliverOld();
      if (number > 0 && number < count - 1 && draws.chance(SHARES.release)) yield this.#released();
    }
    yield this.#released();
  }

  get #size(): number {
    return this.#course.execution.processes.length;
  }

  /** Begins an operation with a request or a timeout, or lets a paused one go on. */
  #begin(number: number, obstacles: Partial<Round>, timesOut: boolean): Played | null {
    const draws = this.#draws;
    const { processes } = this.#course.execution;
    const hasTimers = (process: number) => processes[process]!.timers.length > 0;
    if (number > 1 && this.#paused.size > 0 && draws.chance(SHARES.resume)) {
      const process = draws.pick([...this.#paused]);
      this.#paused.delete(process);
      const kind = hasTimers(process) && draws.chance(TIMERS.atResume) ? "timer" : "backlog";
      return this.#add({ ...obstacles, kind, process, timeouts: 1 });
    }
    const waiting = [...processes.keys()].filter((process) => hasTimers(process) && !this.#paused.has(process));
    if (number > 0 && timesOut && waiting.length > 0)
      return this.#add({ ...obstacles, kind: "timer", process: draws.pick(waiting) });
    for (let left = TRIES.request; left > 0; left--) {
      const played = this.#add({ ...obstacles, kind: "request", seeksLeader: left === TRIES.request });
      if (played === null) continue;
      if (left === 1 || played.execution.hasFailed || !this.#paused.has(played.process)) return played;
      this.#course.removeLast();
    }
    return null;
  }

  #deliverOld(): void {
    const before = this.#course.execution;
    for (let left = TRIES.oldMessage; left > 0; left--) {
      const played = this.#add({ kind: "old" });
      if (played === null) continue;
      const { execution, steps } = played;
      const replies = steps.some(({ effects }) => effects.some(({ kind }) => kind === "reply"));
      if (replies || execution.hasFailed || execution.differsFrom(before, this.#facts.fields)) return;
      this.#course.removeLast();
    }
  }

  /** Returns a copy in which each process gets the messages that it has missed. */
  #released(): Course {
    const draws = this.#draws;
    const copy = this.#course.copy();
    for (const process of draws.sample([...copy.execution.processes.keys()], this.#size))
      copy.add(quietRound(draws, { kind: "backlog", process }));
    if (draws.chance(TIMERS.afterRelease)) copy.add(quietRound(draws, { kind: "run", timeouts: 2 }));
    return copy;
  }

  /** Plays a round without the paused processes, by default at any other. */
  #add(settings: Partial<Round>): Played | null {
    const all = [...this.#course.execution.processes.keys()];
    const awake = all.filter((one) => !this.#paused.has(one));
    const process = this.#draws.pick(awake.length > 0 ? awake : all);
    const group = ~groupOf([...this.#paused]) | (1 << (settings.process ?? process));
    return this.#course.add(quietRound(this.#draws, { ...this.#shared, process, group, ...settings }));
  }
}
