/**
 * Mixes other kinds of run into the ordinary runs of a machine, a program or the real etcd: single long outages, busy
 * runs, recovery runs, runs under load, and runs that aim at rare events. The run number chooses the rarer kinds, so even
 * a short campaign has its share.
 */

import { inTimeOrder, weighted } from "../../engine/generators/arbitrary.ts";
import { type Arbitrary, fc, runSeedOf, sampleArbitrary } from "../../engine/harness/suite/fast-check.ts";
import type { Scenario } from "../../engine/harness/suite/scenario.ts";
import type { AnySuite, Profile } from "../../engine/harness/suite/suite.ts";
import type { FaultPointSpec } from "../../engine/simulator/faults.ts";
import type { Slot } from "../clients/operations.ts";
import { outageKindsOf, outageOf } from "../failovers.ts";
import type { FaultScope } from "../faults.ts";
import { busyRun, type Period } from "./busy-runs.ts";
import type { Elections } from "./elections.ts";
import { type Load, loadRun } from "./load-runs.ts";
import { EventCounts, faultsAt, pointAt, rareEvent, type SeenEvent } from "./rare-events.ts";
import { runSample } from "./samples.ts";

/** The facts about a system that the mix needs, for one profile. */
export interface Subject<S extends Scenario> {
  readonly suite: AnySuite;
  readonly profile: Profile;
  /** Null unless the system is replicated. */
  readonly elections: Elections | null;
  /** One in this many runs is busy. It must be even. */
  readonly busyEvery: number;
  /** The outages that the first runs try. */
  readonly outages: readonly { readonly target: string; readonly ms: number }[];
  /** Whether every fault phase must have the length of the profile. */
  readonly isFixed: boolean;
  /** The calls of runs under load, which then replace two of three ordinary runs. Their times follow the elections. */
  readonly loads?: Arbitrary<Load<S>>;
  /** The series of recovery runs, if the system has any. Each begins with the run `first`. Outages take precedence. */
  readonly recovery?: readonly { readonly first: number; readonly every: number; from(scenario: S): Arbitrary<S> }[];
  /** The runs that skip the time of the longest timers. They take precedence over all others. */
  readonly skips?: { arbitraryOf(run: number): Arbitrary<S> | null };
  ordinary(run?: number): Arbitrary<S>;
  scopeOf(scenario: S): FaultScope;
  /** Replaces the fault phase of a scenario, with an operation in each slot. */
  fill(scenario: S, period: Period<Slot>): Arbitrary<S>;
  /** Lets an operation wait for a point. */
  withOperationAt(scenario: S, on: FaultPointSpec): Arbitrary<S>;
}

const OUTAGE_EVERY = 4;
const AIMED_EVERY = 3;
/**
 * From each of these run numbers on, the aimed runs know so many samples. Each worker makes the samples itself, so a
 * short campaign is not worth many.
 */
const STAGES = [
  { fromRun: 24, samples: 6 },
  { fromRun: 240, samples: 24 },
];
/** The limits on the events of one sample, and on those of all samples of a stage. */
const SAMPLE_EVENTS_MAX = { each: 10_000, all: 40_000 };

export class RunMix<S extends Scenario> {
  readonly #subject: Subject<S>;
  /** The events of the samples, by the seed of the campaign and the number of samples. */
  readonly #events = new Map<string, readonly SeenEvent[]>();

  constructor(subject: Subject<S>) {
    this.#subject = subject;
  }

  /** Outside a campaign, the runs are drawn from those before the first aimed one. */
  arbitrary(campaign?: { readonly seed: number; readonly run: number }): Arbitrary<S> {
    if (campaign === undefined) {
      const anyRun = fc.noBias(fc.nat(STAGES[0]!.fromRun - 1));
      const { elections, outages, recovery } = this.#subject;
      const ordinary = this.#subject.ordinary();
      if (elections === null && outages.length === 0 && recovery === undefined) return ordinary;
      return fc.tuple(ordinary, anyRun).chain(([scenario, run]) => this.#reshape(scenario, run));
    }
    const { seed, run } = campaign;
    const stage = STAGES.findLast(({ fromRun }) => run >= fromRun);
    if (stage === undefined || run % AIMED_EVERY !== 0 || this.#outageOf(run) !== undefined) return this.#unaimed(run);
    const events = this.#events.getOrInsertComputed(`${seed} ${stage.samples}`, () => this.#learn(seed, stage.samples));
    return this.#unaimed(run).chain((scenario) => fc.noBias(this.#aim(scenario, events)));
  }

  #unaimed(run: number): Arbitrary<S> {
    const skipping = this.#subject.skips?.arbitraryOf(run);
    return skipping ?? this.#subject.ordinary(run).chain((scenario) => this.#reshape(scenario, run));
  }

  #outageOf(run: number): Subject<S>["outages"][number] | undefined {
    return run % OUTAGE_EVERY === 2 ? this.#subject.outages[Math.floor(run / OUTAGE_EVERY)] : undefined;
  }

  /** Turns an ordinary scenario into another kind of run, if it is that kind's turn. It keeps its system and network. */
  #reshape(scenario: S, run: number): Arbitrary<S> {
    const recovery = this.#subject.recovery?.find(({ first, every }) => run >= first && (run - first) % every === 0);
    if (recovery !== undefined && this.#outageOf(run) === undefined) return fc.noBias(recovery.from(scenario));
    const period = this.#periodOf(this.#subject.scopeOf(scenario), run);
    return period === null
      ? this.#orUnderLoad(scenario)
      : fc.noBias(period.chain((one) => this.#subject.fill(scenario, one)));
  }

  #orUnderLoad(scenario: S): Arbitrary<S> {
    const { loads, elections, profile } = this.#subject;
    if (loads === undefined || elections === null) return fc.constant(scenario);
    const underLoad = loads.chain((load) => loadRun(load, elections.failoverMs, profile));
    return fc.noBias(fc.oneof(fc.constant(scenario), { weight: 2, arbitrary: underLoad }));
  }

  #periodOf(scope: FaultScope, run: number): Arbitrary<Period<Slot>> | null {
    const { elections, busyEvery, profile, isFixed } = this.#subject;
    if (profile.faultsMax === 0 || outageKindsOf(scope.kinds).length === 0) return null;
    const outage = this.#outageOf(run);
    if (outage !== undefined) return singleOutage(scope, outage, profile.chaosMsMax - (isFixed ? outage.ms : 0));
    // A very short fault phase has no room for an election.
    if (elections === null || elections.failoverMs > profile.chaosMsMax) return null;
    if (run % busyEvery !== 1 || (scope.deployed ?? scope.ids).length < 2) return null;
    return busyRun(scope, elections, isFixed ? profile.chaosMsMax : undefined);
  }

  /** The samples are the campaign's first runs. They are made again, so that no run depends on another's worker. */
  #learn(seed: number, samples: number): readonly SeenEvent[] {
    const counts = new EventCounts();
    let events = 0;
    for (let run = 0; run < samples && events < SAMPLE_EVENTS_MAX.all; run++) {
      const scenario = { ...sampleArbitrary(this.#unaimed(run), seed, run), seed: runSeedOf(seed, run) >>> 0 };
      const observer = counts.observerOf(scenario, this.#subject.scopeOf(scenario));
      events += runSample(this.#subject.suite, scenario, SAMPLE_EVENTS_MAX.each, observer)?.events ?? 0;
    }
    return counts.events;
  }

  /** Adds faults or an operation at rare events. There are several, because most runs have only some of the events. */
  #aim(fresh: S, events: readonly SeenEvent[]): Arbitrary<S> {
    const subject = this.#subject;
    const event = rareEvent(events, subject.scopeOf(fresh));
    if (event === null) return fc.constant(fresh);
    const add = (scenario: S, one: SeenEvent): Arbitrary<S> => {
      const scope = subject.scopeOf(scenario);
      if (!scope.ids.some((id) => one.processes.has(id))) return fc.constant(scenario);
      const { chaosMs } = scenario.phases;
      const withFaults = fc
        .oneof(fc.constant(0), fc.nat(Math.floor(chaosMs / 2)))
        .chain((atMs) => faultsAt(one, scope, atMs))
        .map((faults) => ({ ...scenario, faults: inTimeOrder([...scenario.faults, ...faults], chaosMs) }));
      const withOperation = pointAt(one, scope).chain((on) => subject.withOperationAt(scenario, on));
      return fc.oneof({ weight: subject.profile.faultsMax === 0 ? 0 : 3, arbitrary: withFaults }, withOperation);
    };
    const choices = fc.tuple(fc.array(event, { minLength: 1, maxLength: 3 }), weighted([3, false], [1, true]));
    return choices.chain(([chosen, repeatsSample]) => {
      // The faults and operations that have led to an event are likely to do so again, even with another seed.
      const base = repeatsSample ? fc.constantFrom(...(chosen[0]!.scenarios as Set<S>)) : fc.constant(fresh);
      return chosen.reduce<Arbitrary<S>>((runs, one) => runs.chain((scenario) => add(scenario, one)), base);
    });
  }
}

/**
 * Generates the simplest long run: one process is down for a long time, with a request before and some after it.
 *
 * @param restMs the length of the fault phase without the outage
 */
function singleOutage(
  scope: FaultScope,
  { target, ms }: Subject<Scenario>["outages"][number],
  restMs: number,
): Arbitrary<Period<Slot>> {
  const { asked } = scope;
  const kinds = outageKindsOf(scope.kinds);
  const kind = kinds.find((one) => one === "kill" || one === "crash") ?? kinds[0]!;
  const part = (percent: number) => Math.floor((restMs * percent) / 100);
  const times = asked.length === 0 ? [] : [part(25), ms + part(70), ms + restMs];
  const slots = times.map((atMs) => fc.constantFrom(...asked).map((to) => ({ atMs, to })));
  return fc
    .tuple(fc.integer({ min: part(30), max: part(45) }), fc.tuple(...slots))
    .map(([atMs, workload]) => ({ durationMs: ms + restMs, workload, faults: [outageOf(kind, target, atMs, ms)] }));
}
