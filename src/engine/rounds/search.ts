import type { MachineTypes } from "../../../models/kernel/index.ts";
import type { Property } from "../checkers/property.ts";
import { kindsOf, type PropertyKinds } from "../checkers/property-kinds.ts";
import type { StreamKey } from "../simulator/random.ts";
import { Archive, type Point } from "./archive.ts";
import { Course } from "./course.ts";
import { Draws } from "./draws.ts";
import type { Environment } from "./environment.ts";
import type { Execution } from "./execution.ts";
import { FollowUps } from "./follow-ups.ts";
import { FutileTakeovers } from "./futile-takeovers.ts";
import { EVERY_STEP, Judge } from "./judge.ts";
import { leads } from "./leaders.ts";
import { learnFields, learnProtocolFacts } from "./learning.ts";
import { Outages } from "./outages.ts";
import type { Played, ProtocolFacts } from "./play.ts";
import { Races } from "./races.ts";
import { type FailedRecovery, Recovery } from "./recovery.ts";
import { drawMixture, mutate, type Round, type Style } from "./round.ts";
import { Shares } from "./shares.ts";
import { shorten } from "./shorten.ts";
import { Terms } from "./terms.ts";

/** The search makes plans of each style and of some fixed forms, and screens recoveries. */
type Activity = Style | "overlaps" | "outages" | "recoveries" | "terms" | "races";

/** The weights of the styles. Quick successions of leaders mean little to a protocol that has none. */
const STYLE_WEIGHTS = {
  withLeaders: { mixed: 0.36, successions: 0.52, steady: 0.12 },
  without: { mixed: 0.35, successions: 0.25, steady: 0.4 },
};
/** The weights of the other activities, where those of the styles add up to 1. */
const RECOVERY_WEIGHTS: Readonly<Record<PropertyKinds, number>> = { safety: 0, both: 0.35, liveness: 1.2 };
const OUTAGE_WEIGHTS: Readonly<Record<PropertyKinds, number>> = { safety: 0.04, both: 0.1, liveness: 1 };
const OVERLAP_WEIGHTS = { withClocks: 0.2, without: 0.06 };
/** The weights of terms and races, which judge only safety. Races suit a system that is idle until it gets a request. */
const TERM_WEIGHT = 1.3;
const RACE_WEIGHTS = { idle: 1.3, withTimers: 0.3 };
/** The steps before terms and races begin. The styles find most bugs earlier, and a very small search has ended by then. */
const EARLY_WORK = 80_000;
/** The share of the recoveries and overlaps that begin at a rare situation. The others begin within the latest plan. */
const RARE_START_SHARE = 0.5;
/** A run has only a few requests, and an overlap needs some of them. */
const REQUESTS_BEFORE_OVERLAP = 4;
/** The numbers of recoveries from one point. They share the work of reaching it. */
const RECOVERIES = { ofRareSituation: 3, ofOutage: 2 };
/** The number of plans from which the search learns the important fields. */
const SAMPLE_PLANS = 12;
/** The number of rounds of a plan from the start, and the number that a variant adds to a known plan. */
const FRESH_ROUNDS = 24;
const ADDED_ROUNDS = 8;
/** How often the search begins a new plan, and does not vary a known one. */
const FRESH_SHARES: Readonly<Record<Style, number>> = { mixed: 0.15, successions: 0.6, steady: 0.25 };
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
/** The factor from the rarity of a step to the probability of follow-ups. */
const FOLLOW_UPS_PER_RARITY = 0.6;
/** How often the latest waiting follow-ups come before another plan, and how many may wait. */
const FOLLOW_UP_SHARE = 0.8;
const WAITING_MAX = 200;
/** A recovery may begin within a round, after at most this many of its steps. */
const CUT_STEPS_MAX = 16;
/** The number of steps that judging a plan counts as. */
const PLAN_OVERHEAD = 10;

/** A plan that seems to violate a property, by itself or in the recovery that follows it. */
export interface Suspect {
  readonly course: Course;
  readonly recovery?: { readonly key: number; readonly failure: FailedRecovery };
}

/**
 * Looks for executions that seem to violate a property. Most plans continue or vary one that has led to a rare
 * situation, so a bug that needs several rare rounds in a row is reached step by step.
 */
export class RoundSearch {
  readonly #facts: ProtocolFacts;
  readonly #environment: Environment;
  readonly #origin: Execution | undefined;
  readonly #draws: Draws;
  readonly #judge: Judge;
  /** Each style has its own archive, because the many situations of mixed plans would crowd out all others. */
  readonly #archives: Readonly<Record<Style, Archive>> | null = null;
  readonly #followUps: FollowUps;
  readonly #waiting: Readonly<Record<Style, { readonly from: Course; readonly courses: Iterable<Course> }[]>> = {
    mixed: [],
    successions: [],
    steady: [],
  };
  readonly #properties: readonly Property<MachineTypes>[];
  readonly #recovery: Recovery | null;
  readonly #futile: FutileTakeovers | null = null;
  readonly #shares: Shares<Activity>;
  #activity: Activity = "mixed";
  #style: Style = "mixed";
  #plans = 0;
  /** The latest plan, and the number of its last rounds that are new. */
  #latest!: { readonly course: Course; readonly added: number };
  /** A follow-up that seems to violate a property, and has not been returned yet. */
  #suspect: Suspect | null = null;

  /** @param origin the execution that all plans continue. By default, they begin at the start of the system */
  constructor(
    environment: Environment,
    properties: readonly Property<MachineTypes>[],
    key: StreamKey,
    origin?: Execution,
  ) {
    this.#environment = environment;
    this.#properties = properties;
    this.#draws = new Draws(key);
    this.#judge = new Judge(properties);
    this.#facts = learnProtocolFacts(environment, this.#draws);
    const samples = Array.from({ length: SAMPLE_PLANS }, () => this.#freshCourse().execution);
    const fields = learnFields(samples, properties);
    this.#facts = { ...this.#facts, fields };
    this.#origin = origin;
    this.#followUps = new FollowUps(this.#facts, this.#draws, (course, round) => this.#add(course, round, false));
    this.#archives = { mixed: new Archive(fields), successions: new Archive(fields), steady: new Archive(fields) };
    if (this.hasLeaders) this.#futile = new FutileTakeovers(fields);
    const recovery = kindsOf(properties) === "safety" ? null : new Recovery(environment, properties, this.#facts);
    this.#recovery = recovery?.canJudge ? recovery : null;
    const kinds = this.#recovery === null ? "safety" : kindsOf(properties);
    const overlaps = OVERLAP_WEIGHTS[this.#facts.readsClock ? "withClocks" : "without"];
    const isIdle = samples[0]!.path
      .slice(0, environment.ids.length)
      .every(({ version }) => version.timers.length === 0);
    this.#shares = new Shares<Activity>({
      ...STYLE_WEIGHTS[this.hasLeaders ? "withLeaders" : "without"],
      terms: this.hasLeaders && kinds !== "liveness" ? TERM_WEIGHT : 0,
      races: kinds === "liveness" ? 0 : RACE_WEIGHTS[isIdle ? "idle" : "withTimers"],
      overlaps: this.hasLeaders && kinds !== "liveness" ? overlaps : 0,
      outages: OUTAGE_WEIGHTS[kinds],
      recoveries: RECOVERY_WEIGHTS[kinds],
    });
    this.#shares.postpone(["terms", "races"], EARLY_WORK);
  }

  /** The number of executions that the search has judged. */
  get screened(): number {
    return this.#plans;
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
    return Math.max(...Object.values(this.#archives!).map(({ size }) => size));
  }

  /** Tries a few plans. Returns one that seems to violate a property, or null. */
  advance(): Suspect | null {
    const { work } = this;
    this.#activity = this.#shares.next();
    const suspect = this.#try(this.#activity);
    this.#shares.record(this.#activity, 1 + this.work - work);
    return suspect;
  }

  /**
   * Notes that the simulator has refuted the last suspect. The activity that has found it pays for that run, so that
   * frequent wrong suspicions leave the others their time.
   */
  noteRefuted({ recovery }: Suspect, work: number): void {
    this.#shares.record(this.#activity, work);
    if (recovery !== undefined && recovery.failure.pending !== null) this.#recovery!.growPatience();
  }

  /** Returns a suspect with few events that seems to violate a property, or else the given one. */
  shorten(suspect: Suspect, property: string, draws: Draws): Suspect {
    const { recovery } = suspect;
    if (recovery === undefined) {
      const judge = new Judge(this.#properties.filter(({ id }) => id === property));
      const isSuspect = ({ execution }: Course) => !execution.hasFailed && judge.suspects(execution, EVERY_STEP);
      const course = shorten(suspect.course, isSuspect, draws);
      return course === suspect.course ? suspect : { course };
    }
    const { key, failure } = recovery;
    const failureOf = ({ execution }: Course) => this.#recovery!.failureAfter(execution, key);
    const course = shorten(suspect.course, (one) => failureOf(one)?.pending === failure.pending, draws);
    return course === suspect.course ? suspect : { course, recovery: { key, failure: failureOf(course)! } };
  }

  #try(activity: Activity): Suspect | null {
    switch (activity) {
      case "recoveries":
        return this.#tryRecoveries();
      case "overlaps":
        return this.#tryOverlaps();
      case "outages":
        return this.#tryOutages();
      case "terms":
        return this.#tryForm((course) => new Terms(course, this.#facts, this.#draws, this.#futile!).play());
      case "races":
        return this.#tryForm((course) => new Races(course, this.#facts, this.#draws).play());
      default:
        this.#style = activity;
        return this.#tryPlans();
    }
  }

  #tryOutages(): Suspect | null {
    const draws = this.#draws;
    this.#style = "steady";
    const start = this.#start();
    for (const course of new Outages(this.hasLeaders, draws, (one, round) => this.#add(one, round)).after(start)) {
      const suspect = this.#ifSuspect(course, 0) ?? this.#recover(course, RECOVERIES.ofOutage);
      if (suspect !== null) return suspect;
    }
    return null;
  }

  /** Judges the courses that branch off a new plan while it grows. Recording them in an archive found no more bugs. */
  #tryForm(branchesOf: (course: Course) => Iterable<Course>): Suspect | null {
    const course = this.#start();
    let known = 0;
    for (const branch of branchesOf(course)) {
      const suspect = this.#ifSuspect(branch, known);
      if (suspect !== null) return suspect;
      known = course.execution.path.length - 1;
    }
    this.#latest = { course, added: course.plan.rounds.length };
    return null;
  }

  #tryRecoveries(): Suspect | null {
    const isRare = this.#draws.chance(RARE_START_SHARE);
    const archive = this.#archives![this.#style];
    const course = isRare ? this.#courseTo(archive.pickForRecovery(this.#draws)) : this.#recentPoint();
    return this.#recover(course, isRare ? RECOVERIES.ofRareSituation : 1);
  }

  #recover(course: Course, times: number): Suspect | null {
    if (this.#recovery === null || course.execution.isOver) return null;
    for (let left = times; left > 0; left--) {
      const key = this.#draws.bits();
      const failure = this.#recovery.failureAfter(course.execution, key);
      this.#plans++;
      if (failure !== null) return { course, recovery: { key, failure } };
    }
    return null;
  }

  #tryOverlaps(): Suspect | null {
    const point = this.#draws.chance(RARE_START_SHARE) ? this.sample() : this.#recentPoint();
    const from = point.lastPrefix(
      (execution) =>
        execution.workload.length <= REQUESTS_BEFORE_OVERLAP &&
        execution.processes.some((_, process) => leads(this.#facts.leaderTest, execution, process)),
    );
    if (from === null) return null;
    return this.#firstSuspect(this.#followUps.overlaps(from), from);
  }

  /** Returns a beginning of the latest plan. Its later rounds may have repaired what the earlier ones did. */
  #recentPoint(): Course {
    const draws = this.#draws;
    const { course, added } = this.#latest;
    const { rounds } = course.plan;
    const length = Math.max(0, rounds.length - draws.below(1 + added));
    const point = course.prefix(length);
    if (length < rounds.length && draws.chance(0.5))
      point.add({ ...rounds[length]!, steps: 1 + draws.below(1 + draws.below(CUT_STEPS_MAX)) });
    return point;
  }

  #tryPlans(): Suspect | null {
    const draws = this.#draws;
    const waiting = this.#waiting[this.#style];
    if (waiting.length > 0 && draws.chance(FOLLOW_UP_SHARE)) {
      const { from, courses } = waiting.pop()!;
      return this.#firstSuspect(courses, from);
    }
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
    return this.#courseTo(this.#archives![this.#style].pick(this.#draws));
  }

  #courseTo(point: Point | null): Course {
    return point === null ? this.#freshCourse() : this.#repeat(point);
  }

  #start(key = this.#draws.bits(), mixture = drawMixture(this.#draws, this.#style)): Course {
    return Course.start(this.#environment, this.#facts, key, mixture, this.#origin);
  }

  #freshCourse(): Course {
    const course = this.#start();
    this.#extend(course, FRESH_ROUNDS);
    return course;
  }

  #repeat({ plan, length, steps }: Point): Course {
    const course = this.#start(plan.startKey, plan.mixture);
    const last = plan.rounds[length - 1]!;
    for (const round of plan.rounds.slice(0, length - 1)) course.add(round);
    course.add(steps < last.steps ? { ...last, steps } : last);
    return course;
  }

  #extend(course: Course, rounds: number): void {
    const { length } = course.plan.rounds;
    for (let i = 0; i < rounds; i++) this.#add(course, course.drawNext(this.#draws));
    this.#latest = { course, added: course.plan.rounds.length - length };
  }

  #add(course: Course, round: Round, mayBeFutile = this.#draws.chance(FUTILE_SHARE)): Played | null {
    const before = course.execution;
    const play = () => course.add(round, mayBeFutile);
    const mayBeLeftOut = round.kind === "takeover" && !mayBeFutile;
    const played = mayBeLeftOut && this.#futile !== null ? this.#futile.attempt(before, round, play) : play();
    if (played === null || played.execution.hasFailed || this.#archives === null) return played;
    const rarity = this.#archives[this.#style].record(course.plan, before, played);
    if (this.hasLeaders) this.#planFollowUps(course, rarity);
    if (played.hasProgress && this.#suspect === null)
      this.#suspect = this.#firstSuspect(this.#followUps.afterProgress(course, played), course);
    return played;
  }

  /** The n-th plan that meets a kind of step gets follow-ups with a probability of about 1/n, so common ones cost little. */
  #planFollowUps(course: Course, rarity: number): void {
    if (!this.#draws.chance(FOLLOW_UPS_PER_RARITY * rarity)) return;
    const from = course.copy();
    const courses = this.#followUps.afterRareStep(from);
    const waiting = this.#waiting[this.#style];
    if (waiting.push({ from, courses }) > WAITING_MAX) waiting.shift();
  }

  /** @param from the plan that all the courses continue */
  #firstSuspect(courses: Iterable<Course>, from: Course): Suspect | null {
    for (const course of courses) {
      const suspect = this.#ifSuspect(course, from.execution.path.length - 1);
      if (suspect !== null) return suspect;
    }
    return null;
  }

  #ifSuspect(course: Course, known: number): Suspect | null {
    const followUp = this.#suspect;
    this.#suspect = null;
    if (followUp !== null) return followUp;
    this.#plans++;
    const seesAllSteps = this.#draws.chance(THOROUGH_SHARE);
    return this.#judge.suspects(course.execution, { known, seesAllSteps }) ? { course } : null;
  }
}
