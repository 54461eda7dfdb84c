/**
 * Plans the runs of an operator campaign: each workload without faults, then with each of its fault points, the same
 * points with other timings, and runs with random faults.
 */

import { countsOf, type ObligationCounts, unmetCounts } from "../../../engine/checkers/obligations.ts";
import { distinctRemarks, type Remark, remark } from "../../../engine/checkers/remarks.ts";
import { fc, sampleArbitrary } from "../../../engine/harness/suite/fast-check.ts";
import type { FaultPlan } from "../../../engine/harness/suite/search-hooks.ts";
import type { Profile } from "../../../engine/harness/suite/suite.ts";
import { printable } from "../../../engine/narration/text.ts";
import { sumBy } from "../../../engine/simulator/collections.ts";
import type { Fault } from "../../../engine/simulator/faults.ts";
import { topologyOf } from "../../cluster/system/process-ids.ts";
import { inOrderOfRuns, NEEDED_KIND, type Operator, pointsOf, type RankedPoint } from "./points.ts";
import { randomFaults, withRestartInHalf } from "./random.ts";
import { type Reference, type References, refusalIn } from "./references.ts";
import type { ResourceWorkload, ResourceWorkloads } from "./resources/index.ts";
import { nodeWorkloads } from "./resources/nodes.ts";
import { podLossWorkloads } from "./resources/pods.ts";
import { describeSample, samplesAppliedBy } from "./resources/samples.ts";
import type { Subject } from "./resources/subjects.ts";
import { isStep, REFERENCE_SEED, type Scenario } from "./scenario.ts";
import { leadingCreations, waitForWork, waitsLong } from "./scheduled-work.ts";
import { remarksOnUnchanged, type Stage, stagesOf } from "./stages.ts";
import { Timings } from "./timings.ts";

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
 * After this many runs with faults, one run in {@link RANDOM_EVERY} repeats a point with another timing. Repetitions
 * cannot wait for the end of the first pass, because the campaign of a large operator never gets there.
 */
const REPEATS_FROM = 16;
/** The entry among the workloads for all randomly generated ones. It counts as reached once no more of them follow. */
const GENERATED = "random steps";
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
/**
 * The fewest runs between the additions of two workloads, while fault points remain. Otherwise an operator with few
 * promising points would spend a short campaign on fault-free runs.
 */
const WORKLOAD_RUNS_MIN = 4;
const GENERATED_MAX = 50;
/**
 * The amount added to a fault point's rank, so that it runs later, if an earlier point injects the same fault into the
 * same step and differs only in the preceding steps.
 */
const REPEAT_RANK = 4;
/** Whatever the rank of its points, each kind of fault gets this part of an equal share of the points that are tried. */
const FAIR_SHARE = 0.5;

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
  readonly #timings: Timings;
  readonly #additions: Iterator<void>;
  readonly #runs: { readonly run: ReturnType<FaultPlan<Scenario>["runAt"]>; readonly known: Known }[] = [];
  /** For each workload that the user or seatrial has listed, by name: 1 once it is added to the plan, otherwise 0. */
  readonly #listed = new Map<string, number>();
  /** The number of assigned fault points, by their first kind of fault. */
  readonly #takenOfKind = new Map<string, number>();
  #hasNodeWorkloads = false;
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
    this.#timings = new Timings(seed, setup.restartsAtRest);
    this.#additions = this.#addWorkloads(seed);
  }

  /** Returns the plan as of the given run, with the workloads that have been added by then. */
  upTo(run: number): FaultPlan<Scenario> {
    return { ...this.#at(run).known, runAt: (other) => this.#at(other).run };
  }

  #at(run: number) {
    while (this.#runs.length <= run) {
      const next = this.#nextRun();
      this.#runs.push({ run: next, known: { ...this.#known!, ...(this.#isExhausted && { isExhausted: true }) } });
    }
    return this.#runs[run]!;
  }

  #nextRun() {
    const waiting = () => this.#faultFree.find((scenario) => !this.#taken.has(scenario));
    const isDue = () => {
      const [next] = this.#pending;
      const runsMin = next === undefined ? 0 : next.rank > 0 ? WORKLOAD_RUNS_MIN : WORKLOAD_EVERY;
      return this.#runs.length - this.#lastAddition >= runsMin;
    };
    while (this.#plan.faultFree.length === 0 || (waiting() === undefined && isDue())) {
      if (this.#additions.next().done === true) break;
      this.#takeAddition();
    }
    const scenario = waiting();
    if (scenario !== undefined) {
      this.#taken.add(scenario);
      return { scenario: { ...scenario, seed: REFERENCE_SEED } };
    }
    const period = this.#pending.length === 0 ? 2 : RANDOM_EVERY;
    const turn = ++this.#faultyRuns % period;
    if (turn === 0) return null;
    const repeats = this.#pending.length === 0 || (turn === period / 2 && this.#faultyRuns > REPEATS_FROM);
    return repeats ? this.#timings.next(this.#runs.length) : this.#takePoint();
  }

  /** Takes the first pending point of a kind that has had no run or less than its share, or else the first of all. */
  #takePoint(): RankedPoint | null {
    const kindOf = ({ kinds }: RankedPoint) => kinds[0]!;
    const countOf = (point: RankedPoint) => this.#takenOfKind.get(kindOf(point)) ?? 0;
    const total = sumBy([...this.#takenOfKind.values()], (count) => count);
    const share = Math.floor((FAIR_SHARE * total) / new Set(this.#plan.points.map(kindOf)).size);
    const underserved = this.#pending.findIndex((one) => countOf(one) < Math.max(1, share));
    const [point] = this.#pending.splice(Math.max(0, underserved), 1);
    if (point === undefined) return null;
    this.#taken.add(point);
    this.#timings.add(point);
    this.#takenOfKind.set(kindOf(point), countOf(point) + 1);
    return point;
  }

  /** Whether every listed workload has had its run, and the operator works in no step of any. */
  get #isExhausted(): boolean {
    const { stages, points } = this.#plan;
    return (
      stages.length + points.length === 0 &&
      ![...this.#listed.values()].includes(0) &&
      this.#faultFree.every((scenario) => this.#taken.has(scenario))
    );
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
    const { areOwn, bases } = this.#setup;
    const queue: ResourceWorkload[] = listed.length > 0 ? [...listed] : [{ name: "", steps: [] }];
    for (const { name } of listed) this.#listed.set(name, 0);
    const insert = (position: number, workload: ResourceWorkload) => {
      queue.splice(position, 0, workload);
      this.#listed.set(workload.name, 0);
    };
    for (let workload = queue.shift(); workload !== undefined; workload = queue.shift()) {
      for (const one of plan.withScheduledWork(workload)) plan.add(one);
      if (this.#listed.has(workload.name)) this.#listed.set(workload.name, 1);
      const creations = leadingCreations(workload);
      for (const one of areOwn ? [] : plan.podLossAfter(creations)) insert(1, one);
      if (!areOwn && !this.#hasNodeWorkloads && plan.watchesNodesAfter(creations)) {
        this.#hasNodeWorkloads = true;
        // Alternate them with the other workloads, because many operators that watch Nodes hardly react to them.
        for (const [i, one] of nodeWorkloads(creations, topologyOf(bases[0]!.system).nodes[0]!).entries())
          insert(2 * i, one);
      }
      if (generated !== null && plan.points.length > 0) this.#listed.set(GENERATED, 0);
      if (!areOwn || queue.length === 0) yield;
    }
    for (let i = 0; generated !== null && plan.points.length > 0 && i < GENERATED_MAX; i++) {
      const room = POINT_SHARE * this.#profile.runs - plan.points.length - plan.faultFree.length;
      if (room <= 0 || !plan.add(sampleArbitrary(generated, seed, i), room)) break;
      yield;
    }
    if (!this.#listed.has(GENERATED)) return;
    this.#listed.set(GENERATED, 1);
    yield;
  }

  #takeAddition(): void {
    const { ids, kinds, restartsAtRest } = this.#setup;
    const points = inOrderOfRuns(this.#plan.points);
    const random = this.#plan.stages
      .map((stage) => randomFaults(stage, this.#profile, ids, kinds))
      .map((scenarios) => (restartsAtRest ? withRestartInHalf(scenarios) : scenarios));
    this.#lastAddition = this.#runs.length;
    this.#pending = points.filter((point) => !this.#taken.has(point));
    this.#known = {
      points,
      remarks: [
        ...distinctRemarks(this.#plan.remarks),
        ...remarksOnUnchanged(this.#plan.stages, this.#hasNodeWorkloads ? ["nodes"] : []),
      ],
      obligations: this.#plan.obligations,
      workloads: Object.fromEntries(this.#listed),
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
  readonly remarks: Remark[] = [];
  /**
   * The samples of the workloads so far, and the user's steps that the cluster refuses. A workload's fault-free run
   * follows its addition at once, so a sample that no run then applies cannot be tested.
   */
  readonly #inputs = new Set<string>();
  /** For each sample of a workload in which the operator fails or does nothing, the first such obstacle. */
  readonly #obstacles = new Map<Subject, string>();
  readonly #setup: PlanSetup;
  readonly #known = new Set<string>();
  /** The workloads that create objects and wait for scheduled work, by the key of their scenario without the wait. */
  readonly #scheduling = new Map<string, ResourceWorkload>();

  constructor(setup: PlanSetup) {
    this.#setup = setup;
  }

  /** Without a working workload, the failing ones are run, and give their own reasons. */
  get obligations(): ObligationCounts {
    if (this.faultFree.length === 0) return {};
    const steps = this.faultFree.flatMap(({ workload }) => workload.filter(isStep));
    const handled = [...this.#obstacles].map(([sample, obstacle]) => [
      describeSample(sample, `even without faults, ${obstacle}`),
      samplesAppliedBy(steps, [sample]).length,
    ]);
    return {
      ...unmetCounts("workload/usable", [...this.#inputs]),
      ...countsOf("sample/handled", Object.fromEntries(handled)),
    };
  }

  /**
   * Adds a workload to the plan, with the individual faults (fault points) to try in it. Returns false, without adding
   * anything, if it has more new fault points than `room`.
   */
  add(workload: ResourceWorkload, room = Number.POSITIVE_INFINITY): boolean {
    const { areOwn, failureOf, workloads } = this.#setup;
    const stages = this.#stagesOf(workload);
    const last = stages.at(-1)!;
    const failure = failureOf(last.reference);
    const working = failure === null && last.reference.loop === null ? stages : stages.slice(0, -1);
    const points = this.#newPoints(working);
    if (points.length > room) return false;
    for (const point of points) {
      this.#isNew(keyOf(point.scenario));
      this.points.push(this.#isNew(point.theme) ? point : { ...point, rank: point.rank + REPEAT_RANK });
    }
    const active = working.filter(({ reference }) => reference.idleness === null);
    this.stages.push(...active.filter(({ scenario }) => this.#isNew(`stage ${keyOf(scenario)}`)));
    for (const { label, reference } of areOwn ? stages : active) {
      const refusal = refusalIn(reference.answers.slice(-1));
      if (refusal === null || !this.#isNew(refusal)) continue;
      if (areOwn) this.#inputs.add(printable(`the command ${label}, because ${refusal}`));
      else this.remarks.push(remark("operator/refused-step", refusal, label));
    }
    const obstacle = failure ?? last.reference.idleness;
    const isRun = obstacle === null || areOwn || last.reference.hasDefect || last.reference.hasUnsupportedCall;
    const isDueToOperator = !isRun && refusalIn(last.reference.answers) === null;
    for (const sample of samplesAppliedBy(workload.steps, workloads?.samples ?? [])) {
      if (isDueToOperator) this.#obstacles.getOrInsert(sample, obstacle);
      // A run that fails without faults is undecided, and gives the real reason.
      else if (!isRun || failure === null) this.#inputs.add(describeSample(sample));
    }
    if (isRun) this.#addFaultFree(last);
    else {
      // The operator may be right to refuse a workload that seatrial has generated.
      this.failing.push(last.scenario);
      if (workload.steps.length > 0 && this.#isNew(`obstacle ${keyOf(last.scenario)}`))
        this.remarks.push(remark("workload/blocked", last.label, obstacle));
      if (failure !== null && working.length > 1 && active.includes(working.at(-1)!))
        this.#addFaultFree(working.at(-1)!);
    }
    return true;
  }

  /**
   * Returns a workload and, if the operator does scheduled work, further ones that wait for it: after the first
   * creations, and after the first edit. They replace a workload that only creates objects, or whose edits show only
   * in that work.
   */
  withScheduledWork(workload: ResourceWorkload): readonly ResourceWorkload[] {
    if (waitsLong(workload)) return [workload];
    const { untilEdit, steps } = workload;
    const creations = leadingCreations(workload);
    const key = keyOf(this.#lastStageOf(creations).scenario);
    const first = this.#waitingAfter(creations);
    for (const one of first) this.#scheduling.set(key, one);
    const isIdle = ({ reference }: Stage) => reference.idleness !== null && !this.#isLast(reference);
    const waiting = this.#scheduling.get(key);
    // An operator that only polls has not yet acted on the new objects, so an early edit would leave nothing to update.
    const before = waiting !== undefined && isIdle(this.#lastStageOf(creations)) ? waiting : creations;
    const edited =
      untilEdit === undefined || waiting === undefined
        ? []
        : this.#waitingAfter({
            name: before.name + untilEdit.name.slice(creations.name.length),
            steps: [...before.steps, untilEdit.steps.at(-1)!],
          });
    const isReplaced =
      (first.length > 0 && creations.steps.length === steps.length) ||
      (edited.length > 0 && isIdle(this.#lastStageOf(workload)));
    return [...(isReplaced ? [] : [workload]), ...first, ...edited];
  }

  /** Returns the workload in which a pod is lost after these creations. Returns none if it was asked before. */
  podLossAfter(creations: ResourceWorkload): readonly ResourceWorkload[] {
    const { scenario, reference } = this.#lastStageOf(creations);
    if (this.#isLast(reference) || !this.#isNew(`pod ${keyOf(scenario)}`)) return [];
    const hasStableName = (key: string) =>
      this.#setup.references
        .first(scenario)
        .every(({ managedPods }) => managedPods.some((pod) => pod.key === key && !pod.isAmbiguous));
    const pods = creations.steps.length === 0 ? [] : reference.managedPods.map(({ key }) => key).filter(hasStableName);
    const { managedPods } = this.#lastStageOf(this.#scheduling.get(keyOf(scenario)) ?? creations).reference;
    if (pods.length < Math.max(reference.managedPods.length, managedPods.length))
      this.remarks.push(remark("operator/no-pod-loss"));
    if (pods.length > 1) this.remarks.push(remark("operator/one-pod-loss"));
    return podLossWorkloads(creations, pods);
  }

  watchesNodesAfter(workload: ResourceWorkload): boolean {
    const { reference } = this.#lastStageOf(workload);
    return !this.#isLast(reference) && reference.watched.has("nodes");
  }

  /** Returns the workload with a wait for scheduled work. Returns none if there is no such work, or was asked before. */
  #waitingAfter(workload: ResourceWorkload): readonly ResourceWorkload[] {
    const last = this.#lastStageOf(workload);
    if (this.#isLast(last.reference) || !this.#isNew(`wait ${keyOf(last.scenario)}`)) return [];
    this.remarks.push(remark("operator/later-work"));
    const waiting = waitForWork(workload, last, this.#setup.references);
    return waiting === null ? [] : [waiting];
  }

  #lastStageOf(workload: ResourceWorkload): Stage {
    return this.#stagesOf(workload).at(-1)!;
  }

  /** Whether further steps are pointless: the operator fails or loops, or a sample is refused before the operator has acted. */
  #isLast(reference: Reference): boolean {
    const { areOwn, failureOf } = this.#setup;
    const isRefused = !areOwn && reference.idleness !== null && refusalIn(reference.answers) !== null;
    return isRefused || reference.loop !== null || failureOf(reference) !== null;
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
    const { bases, references } = this.#setup;
    const stagesIn = (base: Scenario) => stagesOf(base, workload, references, (one) => this.#isLast(one));
    const fits = (base: Scenario) => !stagesIn(base).some(({ reference }) => reference.lacksNodes);
    return stagesIn(bases.find(fits) ?? bases[0]!);
  }

  #isNew(key: string): boolean {
    return this.#known.size < this.#known.add(key).size;
  }
}

function keyOf({ system, createdLater, workload, faults }: Scenario): string {
  return JSON.stringify([system.nodes, createdLater, workload, faults]);
}
