/**
 * Plans the runs of an operator campaign: each workload without faults, then with each of its fault points, and runs
 * with random faults.
 */
import { fc, sampleArbitrary } from "../../../engine/harness/fast-check.ts";
import type { FaultPlan, Profile } from "../../../engine/harness/suite.ts";
import type { Fault } from "../../../engine/simulator/faults.ts";
import { NEEDED_KIND, type Operator, pointsOf, type RankedPoint } from "./points.ts";
import { randomFaults } from "./random.ts";
import { REFERENCE_SEED, type Reference, type References, refusalIn } from "./references.ts";
import type { ResourceWorkload, ResourceWorkloads } from "./resources/index.ts";
import type { Scenario } from "./scenario.ts";
import { LATER_WORK, leadingCreations, waitForWork, waitsLong } from "./scheduled-work.ts";
import { remarksOnUnchanged, type Stage, stagesOf } from "./stages.ts";

export interface PlanSetup extends Operator {
  /** Base scenarios without a workload, in order of increasing node count. */
  readonly bases: readonly Scenario[];
  /** The workloads of users, or null if there are none. */
  readonly workloads: ResourceWorkloads | null;
  /** Whether the user wrote the workloads, as opposed to seatrial deriving them from the sample custom resources. */
  readonly areOwn: boolean;
  readonly kinds: readonly Fault["kind"][];
  readonly references: References;
  failureOf(reference: Reference): string | null;
}

/** While fault points remain to be tried, one run in this many has random faults instead. */
const RANDOM_EVERY = 8;
/**
 * Limits how many generated workloads an operator campaign adds. They are added only while the planned runs, one for
 * each fault to try (fault point) and each fault-free scenario, take up less than this share of the profile's runs.
 */
const POINT_SHARE = 0.75;
/**
 * The number of runs after which an operator campaign adds its next workload, even if high-priority faults of earlier
 * workloads are still untried.
 */
const WORKLOAD_EVERY = 24;
const GENERATED_MAX = 50;
/**
 * The amount added to a fault point's rank, so that it runs later, if an earlier point injects the same fault into the
 * same step and differs only in the preceding steps.
 */
const REPEAT_RANK = 4;

/**
 * An operator campaign's plan as far as it follows from the workloads added so far, without the function that gives
 * each run's scenario.
 */
type Known = Omit<FaultPlan<Scenario>, "runAt">;

/**
 * Plans the runs of a campaign lazily, in order. Finding a workload's fault points costs one fault-free run per step,
 * so each workload is planned only when it is needed. The scenario of a run does not depend on which runs were
 * requested before.
 */
export class Planner {
  readonly #setup: PlanSetup;
  readonly #profile: Profile;
  readonly #plan: Plan;
  readonly #additions: Iterator<void>;
  readonly #runs: { readonly run: ReturnType<FaultPlan<Scenario>["runAt"]>; readonly known: Known }[] = [];
  /**
   * The names of the workloads that have been added to the plan so far, among those that the user listed or that
   * seatrial lists by default.
   */
  readonly #begun = new Set<string>();
  /** The fault points and fault-free scenarios that are already assigned to a run. */
  readonly #taken = new Set<RankedPoint | Scenario>();
  #pending: RankedPoint[] = [];
  #known: Known | null = null;
  #faultyRuns = 0;
  #lastAddition = 0;

  constructor(setup: PlanSetup, seed: number, profile: Profile) {
    this.#setup = setup;
    this.#profile = profile;
    this.#plan = new Plan(setup);
    this.#additions = this.#addWorkloads(seed);
  }

  /** Returns the plan as of the given run, with the workloads that have been added by then. */
  upTo(run: number): FaultPlan<Scenario> {
    return { ...this.#at(run).known, runAt: (other) => this.#at(other).run };
  }

  #at(run: number) {
    while (this.#runs.length <= run) this.#runs.push({ run: this.#nextRun(), known: this.#known! });
    return this.#runs[run]!;
  }

  #nextRun() {
    const waiting = () => this.#faultFree.find((scenario) => !this.#taken.has(scenario));
    const isDue = () => (this.#pending[0]?.rank ?? 1) > 0 || this.#runs.length - this.#lastAddition >= WORKLOAD_EVERY;
    while (this.#plan.faultFree.length === 0 || (waiting() === undefined && isDue())) {
      if (this.#additions.next().done === true) break;
      this.#takeAddition();
    }
    const scenario = waiting();
    if (scenario !== undefined) {
      this.#taken.add(scenario);
      return { scenario: { ...scenario, seed: REFERENCE_SEED } };
    }
    const point = ++this.#faultyRuns % RANDOM_EVERY === 0 ? undefined : this.#pending.shift();
    if (point !== undefined) this.#taken.add(point);
    return point ?? null;
  }

  get #faultFree(): readonly Scenario[] {
    return this.#plan.faultFree.length > 0 ? this.#plan.faultFree : this.#plan.failing;
  }

  /**
   * Adds workloads to the plan, and yields after each one. Workloads written by the user are all added at once, because
   * a failing one leaves the verdict undecided.
   */
  *#addWorkloads(seed: number): Generator<void> {
    const plan = this.#plan;
    const { listed = [], generated = null } = this.#setup.workloads ?? {};
    const first = listed.length > 0 ? listed : [{ name: "", steps: [] }];
    for (const workload of first) {
      for (const one of plan.withScheduledWork(workload)) plan.add(one);
      this.#begun.add(workload.name);
      if (!this.#setup.areOwn || workload === first.at(-1)) yield;
    }
    for (let i = 0; generated !== null && plan.points.length > 0 && i < GENERATED_MAX; i++) {
      const room = POINT_SHARE * this.#profile.runs - plan.points.length - plan.faultFree.length;
      if (room <= 0 || !plan.add(sampleArbitrary(generated, seed, i), room)) return;
      yield;
    }
  }

  #takeAddition(): void {
    const { ids, kinds, workloads } = this.#setup;
    const points = this.#plan.points.toSorted((a, b) => a.rank - b.rank);
    const random = this.#plan.stages.map((stage) => randomFaults(stage, this.#profile, ids, kinds));
    this.#lastAddition = this.#runs.length;
    this.#pending = points.filter((point) => !this.#taken.has(point));
    this.#known = {
      points,
      remarks: [...this.#plan.remarks, ...remarksOnUnchanged(this.#plan.stages)],
      workloads: Object.fromEntries((workloads?.listed ?? []).map(({ name }) => [name, this.#begun.has(name) ? 1 : 0])),
      random: fc.noBias(random.length > 0 ? fc.oneof(...random) : fc.constantFrom(...this.#faultFree)),
    };
  }
}

class Plan {
  readonly points: RankedPoint[] = [];
  readonly faultFree: Scenario[] = [];
  /** The generated workloads in which the operator fails or does nothing. They run only if there are no others. */
  readonly failing: Scenario[] = [];
  /**
   * The distinct workload prefixes (stages) in which the operator works correctly without faults. Runs with random
   * faults are generated from them.
   */
  readonly stages: Stage[] = [];
  readonly remarks = new Set<string>();
  readonly #setup: PlanSetup;
  readonly #known = new Set<string>();

  constructor(setup: PlanSetup) {
    this.#setup = setup;
  }

  /**
   * Adds a workload to the plan, with the individual faults (fault points) to try in it. Returns false, without adding
   * anything, if it has more new fault points than `room`.
   */
  add(workload: ResourceWorkload, room = Number.POSITIVE_INFINITY): boolean {
    const { areOwn, failureOf } = this.#setup;
    const stages = this.#stagesOf(workload);
    const last = stages.at(-1)!;
    const failure = failureOf(last.reference);
    const working = failure === null ? stages : stages.slice(0, -1);
    const points = this.#newPoints(working);
    if (points.length > room) return false;
    for (const point of points) {
      this.#isNew(keyOf(point.scenario));
      this.points.push(this.#isNew(point.theme) ? point : { ...point, rank: point.rank + REPEAT_RANK });
    }
    const active = working.filter(({ reference }) => reference.idleness === null);
    this.stages.push(...active.filter(({ scenario }) => this.#isNew(`stage ${keyOf(scenario)}`)));
    for (const { label, reference } of active) {
      const refusal = refusalIn(reference.answers.slice(-1));
      if (refusal !== null && this.#isNew(refusal)) this.remarks.add(`${label}, ${refusal}`);
    }
    const obstacle = failure ?? last.reference.idleness;
    if (obstacle === null || areOwn || last.reference.hasDefect) this.#addFaultFree(last);
    else {
      // The operator may be right to refuse a workload that seatrial has generated.
      this.failing.push(last.scenario);
      if (workload.steps.length > 0) this.remarks.add(`nothing is tested ${last.label} or later, because ${obstacle}`);
      if (failure !== null && working.length > 1 && active.includes(working.at(-1)!))
        this.#addFaultFree(working.at(-1)!);
    }
    return true;
  }

  /**
   * Returns a workload, and another one that waits after its first creations if the operator then does scheduled work.
   * That one replaces a workload which only creates objects.
   */
  withScheduledWork(workload: ResourceWorkload): readonly ResourceWorkload[] {
    if (waitsLong(workload)) return [workload];
    const steps = leadingCreations(workload.steps);
    const last = this.#stagesOf({ ...workload, steps }).at(-1)!;
    if (this.#setup.failureOf(last.reference) !== null || !this.#isNew(`wait ${keyOf(last.scenario)}`))
      return [workload];
    this.remarks.add(LATER_WORK);
    const waiting = waitForWork({ ...workload, steps }, last, this.#setup.references);
    return waiting === null ? [workload] : steps.length === workload.steps.length ? [waiting] : [workload, waiting];
  }

  #addFaultFree({ scenario }: Stage): void {
    if (this.#isNew(keyOf(scenario))) this.faultFree.push(scenario);
  }

  #newPoints(stages: readonly Stage[]): readonly RankedPoint[] {
    const { kinds, references } = this.#setup;
    return pointsOf(stages, this.#setup).filter(
      (point) =>
        point.kinds.every((kind) => kinds.includes(NEEDED_KIND[kind as keyof typeof NEEDED_KIND])) &&
        !this.#known.has(keyOf(point.scenario)) &&
        references.main(point.scenario).idleness === null,
    );
  }

  /**
   * Returns a workload's prefixes (stages), one for the operator's start and one for each step, timed in the smallest
   * cluster that has enough nodes for the workload's pods.
   */
  #stagesOf(workload: ResourceWorkload): readonly Stage[] {
    const { bases, references, failureOf } = this.#setup;
    const stagesIn = (base: Scenario) => stagesOf(base, workload, references, failureOf);
    const fits = (base: Scenario) => !stagesIn(base).some(({ reference }) => reference.lacksNodes);
    return stagesIn(bases.find(fits) ?? bases[0]!);
  }

  #isNew(key: string): boolean {
    return this.#known.size < this.#known.add(key).size;
  }
}

function keyOf({ system, workload, faults }: Scenario): string {
  return JSON.stringify([system.nodes, workload, faults]);
}
