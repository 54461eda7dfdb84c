import type { MachineTypes } from "../../../models/kernel/index.ts";
import type { Property } from "../checkers/property.ts";
import type { StreamKey } from "../simulator/random.ts";
import { Archive, type Point, type Rarity } from "./archive.ts";
import { Course } from "./course.ts";
import { Draws } from "./draws.ts";
import type { Environment } from "./environment.ts";
import { FollowUps } from "./follow-ups.ts";
import { Judge } from "./judge.ts";
import { leads } from "./leaders.ts";
import { learnFields, learnProtocolFacts } from "./learning.ts";
import type { Played, ProtocolFacts } from "./play.ts";
import { drawMixture, mutate, type Round, type Style } from "./round.ts";

/** The number of plans from which the search learns the important fields. */
const SAMPLE_PLANS = 12;
/** The number of rounds of a plan from the start, and the number that a variant adds to a known plan. */
const FRESH_ROUNDS = 24;
const ADDED_ROUNDS = 8;
const SUCCESSIONS_SHARE = 0.6;
/** How often the search begins a new plan, and does not vary a known one. */
const FRESH_SHARES: Readonly<Record<Style, number>> = { mixed: 0.15, successions: 0.6 };
/** The number of variants of each known plan. They share the work of repeating it. */
const VARIANTS = 4;
/** The share of the variants that also change one of the known rounds. */
const MUTATED_SHARE = 0.4;
/** The share of the variants that keep the mixture of the known plan. */
const INHERITED_SHARE = 0.3;
/** The share of the failed takeovers that stay in a plan. Most of them only raise the terms. */
const FUTILE_SHARE = 0.1;
/** The share of the plans in which monitors see every step. */
const THOROUGH_SHARE = 0.1;
/** The factors from the rarity of a situation to the probability of follow-ups. */
const FOLLOW_UPS = { ofStep: 0.6, ofRequests: 2 };
/** How often the latest waiting follow-ups come before another plan, and how many may wait. */
const FOLLOW_UP_SHARE = 0.8;
const WAITING_MAX = 200;
/** The number of steps that judging a plan counts as. */
const PLAN_OVERHEAD = 10;

/**
 * Looks for executions that seem to violate a safety property. Most plans continue or vary one that has led to a rare
 * situation, so a bug that needs several rare rounds in a row is reached step by step.
 */
export class RoundSearch {
  readonly #facts: ProtocolFacts;
  readonly #environment: Environment;
  readonly #draws: Draws;
  readonly #judge: Judge;
  /** Each style has its own archive, because the many situations of mixed plans would crowd out all others. */
  readonly #archives: Readonly<Record<Style, Archive>> | null = null;
  readonly #followUps: FollowUps;
  readonly #waiting: { readonly from: Course; readonly courses: Iterable<Course>; readonly style: Style }[] = [];
  #style: Style = "mixed";
  #plans = 0;
  /** A follow-up that seems to violate a property, and has not been returned yet. */
  #suspect: Course | null = null;

  constructor(environment: Environment, properties: readonly Property<MachineTypes>[], key: StreamKey) {
    this.#environment = environment;
    this.#draws = new Draws(key);
    this.#judge = new Judge(properties);
    this.#facts = learnProtocolFacts(environment, this.#draws);
    const samples = Array.from({ length: SAMPLE_PLANS }, () => this.#freshCourse().execution);
    const fields = learnFields(samples, this.#judge);
    this.#facts = { ...this.#facts, fields };
    this.#followUps = new FollowUps(this.#facts, this.#draws, (course, round) => this.#add(course, round, false));
    this.#archives = { mixed: new Archive(fields), successions: new Archive(fields) };
  }

  /** The work so far, in steps. */
  get work(): number {
    return this.#environment.calls.count + PLAN_OVERHEAD * this.#plans;
  }

  get hasLeaders(): boolean {
    return this.#facts.leaderTest !== null;
  }

  /** The number of different situations so far. */
  get situations(): number {
    return Math.max(this.#archives!.mixed.size, this.#archives!.successions.size);
  }

  /** Tries a few plans. Returns one that seems to violate a property, or null. */
  advance(): Course | null {
    const draws = this.#draws;
    if (this.#waiting.length > 0 && draws.chance(FOLLOW_UP_SHARE)) {
      const { from, courses, style } = this.#waiting.pop()!;
      this.#style = style;
      return this.#firstSuspect(courses, from);
    }
    this.#style = draws.chance(SUCCESSIONS_SHARE) ? "successions" : "mixed";
    const point = draws.chance(FRESH_SHARES[this.#style]) ? null : this.#archives![this.#style].pick(draws);
    if (point === null) return this.#ifSuspect(this.#freshCourse(), 0);
    const known = this.#repeat(point);
    const { rounds } = known.plan;
    for (let i = 0; i < VARIANTS; i++) {
      const kept = rounds.length > 0 && draws.chance(MUTATED_SHARE) ? draws.below(rounds.length) : rounds.length;
      const course = known.prefix(
        kept,
        draws.chance(INHERITED_SHARE) ? known.plan.mixture : drawMixture(draws, this.#style),
      );
      const { length } = course.execution.path;
      if (kept < rounds.length) {
        const changed = mutate(rounds[kept]!, course.drawNext(draws), draws);
        for (const round of [...changed, ...rounds.slice(kept + 1)]) this.#add(course, round);
      }
      this.#extend(course, ADDED_ROUNDS);
      const suspect = this.#ifSuspect(course, length - 1);
      if (suspect !== null) return suspect;
    }
    return null;
  }

  /** Returns a plan that ends in a rare situation. */
  sample(): Course {
    const point = this.#archives![this.#style].pick(this.#draws);
    return point === null ? this.#freshCourse() : this.#repeat(point);
  }

  #freshCourse(): Course {
    const course = Course.start(
      this.#environment,
      this.#facts,
      this.#draws.bits(),
      drawMixture(this.#draws, this.#style),
    );
    this.#extend(course, FRESH_ROUNDS);
    return course;
  }

  #repeat({ plan, length, steps }: Point): Course {
    const course = Course.start(this.#environment, this.#facts, plan.startKey, plan.mixture);
    const last = plan.rounds[length - 1]!;
    for (const round of plan.rounds.slice(0, length - 1)) course.add(round);
    course.add(steps < last.steps ? { ...last, steps } : last);
    return course;
  }

  #extend(course: Course, rounds: number): void {
    for (let i = 0; i < rounds; i++) this.#add(course, course.drawNext(this.#draws));
  }

  #add(course: Course, round: Round, mayBeFutile = this.#draws.chance(FUTILE_SHARE)): Played | null {
    const before = course.execution;
    const played = course.add(round, mayBeFutile);
    if (played === null || played.execution.hasFailed || this.#archives === null) return played;
    const rarity = this.#archives[this.#style].record(course.plan, before, played);
    if (this.hasLeaders) this.#planFollowUps(course, played, rarity);
    if (played.hasProgress && this.#suspect === null)
      this.#suspect = this.#firstSuspect(this.#followUps.afterProgress(course, played), course);
    return played;
  }

  /** The n-th plan that meets a situation gets follow-ups with a probability of about 1/n, so common ones cost little. */
  #planFollowUps(course: Course, { execution, process }: Played, rarity: Rarity): void {
    const draws = this.#draws;
    const isRareRequest =
      draws.chance(FOLLOW_UPS.ofRequests * rarity.requests) && leads(this.#facts.leaderTest, execution, process);
    if (!isRareRequest && !draws.chance(FOLLOW_UPS.ofStep * rarity.step)) return;
    const from = course.copy();
    const courses = isRareRequest
      ? this.#followUps.afterRareRequest(from, process)
      : this.#followUps.afterRareStep(from);
    if (this.#waiting.push({ from, courses, style: this.#style }) > WAITING_MAX) this.#waiting.shift();
  }

  /** @param from the plan that all the courses continue */
  #firstSuspect(courses: Iterable<Course>, from: Course): Course | null {
    for (const course of courses) {
      const suspect = this.#ifSuspect(course, from.execution.path.length - 1);
      if (suspect !== null) return suspect;
    }
    return null;
  }

  #ifSuspect(course: Course, known: number): Course | null {
    const followUp = this.#suspect;
    this.#suspect = null;
    if (followUp !== null) return followUp;
    this.#plans++;
    const seesAllSteps = this.#draws.chance(THOROUGH_SHARE);
    return this.#judge.suspects(course.execution, { known, seesAllSteps }) ? course : null;
  }
}
