import { fieldOf, isComposite, sumBy } from "../simulator/collections.ts";
import { mix } from "../walks/frontier.ts";
import { shapeOf } from "../walks/shapes.ts";
import type { Plan } from "./course.ts";
import type { Draws } from "./draws.ts";
import type { Execution, PathEvent } from "./execution.ts";
import { changeOf, type FieldPath, order, relationOf } from "./fields.ts";
import type { Played } from "./play.ts";
import type { ProcessVersion } from "./process.ts";
import { UNLIMITED } from "./round.ts";

/** A point of a plan: after `length` rounds, of which the last ends after `steps` steps. */
export interface Point {
  readonly plan: Plan;
  readonly length: number;
  readonly steps: number;
}

interface Situation {
  shortest: Point;
  /** The length of the shortest plan. */
  rounds: number;
  /** The latest point whose plan is not much longer. */
  latest: Point;
  /** The number of plans that have met the situation, and the last of them. */
  plans: number;
  lastPlan: Plan;
  picks: number;
  /** The number of times that it was picked for recoveries. */
  recoveries: number;
}

/** The situations of one kind. */
class Table {
  readonly all: Situation[] = [];
  readonly #byHash = new Map<number, Situation>();

  /** Returns the situation with a hash. A new one begins with this point. */
  get(hash: number, point: Point): Situation {
    let situation = this.#byHash.get(hash >> 2);
    if (situation === undefined) {
      situation = {
        shortest: point,
        latest: point,
        rounds: point.length,
        plans: 1,
        lastPlan: point.plan,
        picks: 0,
        recoveries: 0,
      };
      if (this.all.length === SITUATIONS_MAX) return situation;
      this.#byHash.set(hash >> 2, situation);
      this.all.push(situation);
    }
    return situation;
  }
}

/** Returns the rarity of the meeting: 1 divided by the plans that have met the situation, or 0 if this plan has before. */
function meet(situation: Situation, point: Point): number {
  if (situation.lastPlan === point.plan) return situation.shortest === point ? 1 : 0;
  situation.lastPlan = point.plan;
  if (point.length <= situation.rounds + DETOUR_MAX) situation.latest = point;
  if (point.length < situation.rounds) {
    situation.shortest = point;
    situation.rounds = point.length;
  }
  return 1 / ++situation.plans;
}

/** The limit for each table, which bounds the memory of a search. */
const SITUATIONS_MAX = 10_000;
/** Digits, spaces and the usual separators come before this character code. */
const FIRST_LETTER = 65;
const DETOUR_MAX = 3;
/** The number of random situations among which the rarest is picked. */
const CANDIDATES = 8;
/** How much a plan that has met a situation, and a pick of it, add to the cost of picking it. */
const MEETING_COST = 0.3;
const PICK_COST = 3;
/** The share of the picks that take the latest plan. The shortest one may have a round that rules out a violation. */
const LATEST_SHARE = 0.3;
/** The share of the picks that go to kinds of step. */
const STEP_SHARE = 0.3;
/** A protocol with so few fields also has situations of all fields at once, which get a share of the other picks. */
const WHOLE = { fieldsMax: 5, share: 0.6 };

/**
 * The situations that a search has met, each with a short plan that leads there. A situation is a kind of step, or says
 * how one process compares with all others in two fields. With more fields at once, nearly everything would be rare.
 */
export class Archive {
  readonly #fields: readonly FieldPath[];
  readonly #steps = new Table();
  readonly #pairs: { readonly one: number; readonly other: number; readonly table: Table }[] = [];
  readonly #whole = new Table();
  /** For each field, a hash of how a process compares with the others. */
  readonly #standings: Int32Array;

  constructor(fields: readonly FieldPath[]) {
    this.#fields = fields;
    this.#standings = new Int32Array(fields.length);
    for (const one of fields.keys())
      for (let other = 0; other <= one; other++) this.#pairs.push({ one, other, table: new Table() });
  }

  get size(): number {
    return this.#steps.all.length + this.#whole.all.length + sumBy(this.#pairs, ({ table }) => table.all.length);
  }

  /** Records the situations of the last round of a plan. Returns the rarity of its rarest step, from 0 to 1. */
  record(plan: Plan, before: Execution, { execution, steps, process: focus }: Played): number {
    let rarity = 0;
    const { length } = plan.rounds;
    const { path, processes } = execution;
    const versions = before.processes.slice();
    // The many situations within an election seldom matter.
    const isStepwise = plan.rounds.at(-1)!.kind !== "takeover";
    const end = { plan, length, steps: UNLIMITED };
    for (let i = before.path.length, count = 0; i < path.length; i++) {
      const event = path[i]!;
      const { process, version } = event;
      const previous = versions[process]!;
      versions[process] = version;
      const isChosen = event === steps[count];
      if (!isChosen && event.kind !== "restart") continue;
      const point = isChosen ? { plan, length, steps: ++count } : end;
      rarity = Math.max(rarity, meet(this.#steps.get(kindOfStep(event, previous.state), point), point));
      if (isStepwise || (event.kind === "restart" && path[i - 2]?.effectsDone))
        this.#recordStandings(versions, process, previous, point);
    }
    if (!isStepwise) this.#recordStandings(processes, focus, before.processes[focus]!, end);
    return rarity;
  }

  /** Records how a process compares with the others, in the pairs of fields of which it has changed one. */
  #recordStandings(
    processes: readonly ProcessVersion[],
    process: number,
    previous: ProcessVersion,
    point: Point,
  ): void {
    const changed = processes[process]!.changesSince(previous, this.#fields);
    if (changed === 0) return;
    const own = processes[process]!.summariesOf(this.#fields);
    const standings = this.#standings.fill(0);
    let whole = changed;
    for (let i = 0; i < processes.length; i++) {
      if (i === process) continue;
      const others = processes[i]!.summariesOf(this.#fields);
      // A sum does not depend on the names of the processes.
      let relations = 0;
      for (let field = 0; field < own.length; field++) {
        const relation = relationOf(own[field]!, others[field]!);
        standings[field]! += mix(1, relation);
        relations = mix(relations, relation);
      }
      whole += relations;
    }
    if (own.length <= WHOLE.fieldsMax) meet(this.#whole.get(whole, point), point);
    for (const { one, other, table } of this.#pairs) {
      const fresh = changed & ((1 << one) | (1 << other));
      if (fresh !== 0) meet(table.get(mix(standings[one]! + fresh, standings[other]!), point), point);
    }
  }

  /** Returns a point of a situation that was seldom met and has a short plan, or null if nothing was met. */
  pick(draws: Draws): Point | null {
    const { all } = this.#pickTable(draws);
    let best: Situation | null = null;
    let bestCost = Number.POSITIVE_INFINITY;
    for (let i = 0; i < CANDIDATES && all.length > 0; i++) {
      const situation = draws.pick(all);
      const cost = (1 + MEETING_COST * situation.plans + PICK_COST * situation.picks) * situation.rounds ** 2;
      if (cost < bestCost) {
        best = situation;
        bestCost = cost;
      }
    }
    if (best === null) return null;
    best.picks++;
    return draws.chance(LATEST_SHARE) ? best.latest : best.shortest;
  }

  /**
   * Returns a point from which a recovery should begin. Every situation gets its turn, however common it is, because a
   * loss or a crash right after an ordinary step is all that many stalls need.
   */
  pickForRecovery(draws: Draws): Point | null {
    const { all } = this.#pickTable(draws);
    if (all.length === 0) return null;
    const candidates = Array.from({ length: CANDIDATES }, () => draws.pick(all));
    const situation = candidates.reduce((best, one) => (one.recoveries < best.recoveries ? one : best));
    return situation.recoveries++ === 0 ? situation.shortest : situation.latest;
  }

  #pickTable(draws: Draws): Table {
    if (this.#pairs.length === 0 || draws.chance(STEP_SHARE)) return this.#steps;
    return this.#whole.all.length > 0 && draws.chance(WHOLE.share) ? this.#whole : draws.pick(this.#pairs).table;
  }
}

/**
 * Hashes the shape of an input, how it compares with the fields of the same names, what the step has changed, and the
 * kinds of its effects. Steps with different hashes have mostly taken different branches of the code.
 */
function kindOfStep({ input, version, effects }: PathEvent, before: unknown): number {
  const { state } = version;
  const change = changeOf(before, state);
  let hash = mix(change, kindsOfEffects(effects));
  if (input === null) return hash;
  if (input.kind === "timer") return mix(hash, kindOfTimer(input.name));
  const payload = input.kind === "receive" ? input.message : input.body;
  if (change !== 0 && isComposite(payload) && isComposite(before) && isComposite(state))
    for (const key in payload) {
      const value = fieldOf(payload, key);
      hash = mix(hash, 3 * order(value, fieldOf(before, key)) + order(value, fieldOf(state, key)));
    }
  return mix(hash, shapeOf(payload));
}

/** Returns a set with a bit for the kind of each message and timer, so that their order and number do not matter. */
function kindsOfEffects(effects: PathEvent["effects"]): number {
  let bits = 0;
  for (let i = 0; i < effects.length; i++) {
    const effect = effects[i]!;
    if (effect.kind === "send") bits |= 1 << mix(1, shapeOf(effect.message));
    else if (effect.kind === "setTimer") bits |= 1 << mix(2, kindOfTimer(effect.name));
  }
  return bits;
}

/** Hashes the first word of a timer's name. The rest mostly says which process, job or key the timer is for. */
function kindOfTimer(name: string): number {
  let hash = 1;
  for (let i = 0; i < name.length; i++) {
    const code = name.charCodeAt(i);
    if (code < FIRST_LETTER) break;
    hash = (Math.imul(hash, 31) + code) | 0;
  }
  return hash;
}
