/** The built-in properties that are checked for every operator. */

import type { Micros } from "../../../../models/kernel/index.ts";
import type { KubeObject } from "../../../../models/machinery/kinds/index.ts";
import { unmetCounts } from "../../../engine/checkers/obligations.ts";
import type { Evidence, Monitor, MonitorContext, Property } from "../../../engine/checkers/property.ts";
import { type Remark, remark } from "../../../engine/checkers/remarks.ts";
import { joinNames } from "../../../engine/narration/text.ts";
import { objectsStoredBy } from "../../cluster/scenario/operations.ts";
import { requestLoopsOf } from "../cluster/request-loops.ts";
import { type OperatorTypes, PROGRAM_FIELD } from "../cluster/system.ts";
import {
  type Comparison,
  differenceInObjects,
  type Outcome,
  surplusIn,
  unreplacedIn,
  unsteadyObjects,
} from "./comparison.ts";
import { withoutErrorRecords } from "./error-records.ts";
import { describeWrite } from "./faults.ts";
import { stuckFinalizerOf } from "./finalizers.ts";
import { withEarlyDeletionsUndone } from "./finished-jobs.ts";
import { LATER_REPAIR_HINT } from "./late-repair.ts";
import { allowedCountIn } from "./ranges.ts";
import type { RecordedWrite, Recorder } from "./recorder.ts";
import { answersIn, type Reference, type References } from "./references.ts";
import { describeRepeats, LASTING_US } from "./repeated-errors.ts";
import { costlyLoopIn, faultFreeLoopIn, hotLoopMonitor, ongoingLoopIn, unrestOf } from "./rest.ts";
import { changeByRestart, isRestarting, RESTART_HINT } from "./restart.ts";
import { isCommand, isRestart, isStep, overtakenSteps, type Scenario } from "./scenario.ts";
import { PATIENCE_MS } from "./scheduled-work.ts";
import { serialOrdersOf } from "./siblings.ts";

/** The run that is being checked, with the fault-free reference runs of its scenario. */
export interface CheckedRun {
  readonly scenario: Scenario;
  /** The initial objects of the cluster. */
  readonly objects: readonly object[];
  readonly recorder: Recorder;
  readonly references: References;
  /**
   * The fault-free runs of the same scenario that were executed before this run began, and with which its outcome is
   * compared first.
   */
  readonly first: readonly Reference[];
  /** The reason why the operator does not work even without faults, or null if it works. */
  readonly obstacle: string | null;
  /** The time of the first step whose content seatrial has made up, or infinity if there is none. */
  readonly madeUpUs: Micros;
}

type Context = MonitorContext<OperatorTypes>;
type BuiltIn = Pick<Property<OperatorTypes>, "kind" | "summary" | "source" | "needsNoConvergence"> & {
  monitor(run: CheckedRun, context: Context): Monitor<OperatorTypes>;
};

const SIEVE = "Sun et al., Automatic Reliability Testing for Cluster Management Controllers (OSDI 2022)";

// The reasons why a difference is accepted.
const MISSED_STEP = "a fault may have hidden a state that the user's next command replaced";
const FINISHED_UNSEEN = "it also arises without faults if a Job or pod finishes before the operator looks";
const REPLACED_UNSEEN = "the objects end as if no pod had been deleted";
const OTHER_ORDER = "it also arises without faults if the user creates one object after the other";
const RECORDED_ERROR = "it only records an error that a fault has caused";
const DELETED_EARLY = "the finished Job or pod is also deleted without faults, but later";
/**
 * A desired state among the user's properties does not excuse a difference. It may be true of a wrong result too, such
 * as a ready object with a second server.
 */
const OTHER_RESULT_HINT =
  "If this result is right too, name the object or field in `ignore`, or `skip` this property and state the right results with `eventually`.";
const RUNAWAY_MIN = 12;
const SCHEDULED_WORK = "the operator's scheduled work also makes it without faults";
/** How much earlier than in the fault-free run scheduled work may happen, through jitter and the skew of clocks. */
const EARLY_US: Micros = 10_000_000;

/**
 * The built-in operator properties. Their monitors run in this order and the first violation is reported, so causes are
 * listed before their effects.
 */
export const BUILT_IN = {
  reconciles: {
    kind: "eventually",
    summary: "Without faults, the operator finishes its reconciles.",
    source: "a run tests an operator only if that finishes its reconciles without faults",
    monitor: ({ scenario, recorder: { refusals }, obstacle, madeUpUs }, { undecided }) => ({
      atEnd: () => obstacle !== null && undecided(`even without faults, ${obstacle}`),
      obligations: () =>
        unmetCounts("operator/accepted", hasFaults(scenario) ? [] : refusals.describeLasting(madeUpUs)),
    }),
  },
  "no-panic": {
    kind: "always",
    summary: "The operator does not panic.",
    source: "a panic or an uncaught exception is a bug, also if the process recovers",
    monitor({ recorder, first }, { violate }) {
      // An operator that never gets as far as a write probably lacks something in its environment.
      if (first[0]!.idleness !== null) return {};
      const check = () => recorder.panic !== null && violate(recorder.panic.explanation, recorder.panic.evidence);
      return { concerns: { changes: [PROGRAM_FIELD] }, onBoot: check, onStep: check };
    },
  },
  "no-forbidden-request": {
    kind: "always",
    summary: "The operator's roles allow all its requests.",
    source: "an operator's roles allow all its requests, also those after a fault",
    monitor({ scenario, recorder, first }, { violate }) {
      const isFaulty = hasFaults(scenario);
      const always = first[0]!.forbidden;
      const describe = (denial: string) => (always.has(denial) ? `${denial}, even without faults` : denial);
      return {
        concerns: { messages: ["data"] },
        // In a run with faults, skip denials that also occur without faults. The fault-free run reports them, and here
        // they would end the run before its fault.
        onSend() {
          for (const denial of recorder.denials.forbidden)
            if (!isFaulty || !always.has(denial)) violate(describe(denial));
        },
        remarks: () => [
          ...(isFaulty ? [...always].map((denial) => remark("operator/forbidden", describe(denial))) : []),
          ...[...recorder.denials.ofUndefinedKinds].map((denial) => remark("operator/undefined-resource", denial)),
        ],
      };
    },
  },
  "comes-to-rest": {
    kind: "eventually",
    summary: "The operator stops changing objects, exiting and retrying.",
    source: "Sun et al., Anvil (OSDI 2024): eventually stable reconciliation",
    monitor({ scenario, recorder, first, obstacle }, context) {
      const { now, violate, abandon } = context;
      if (obstacle !== null && obstacle !== first[0]!.loop)
        return hotLoopMonitor(() => faultFreeLoopIn(recorder), abandon);
      // Without faults, the operator may be waiting for something that only a real cluster does.
      if (hasFaults(scenario) && first.every(({ failure }) => failure === null))
        requestLoopsOf(context).onLoop(({ text, hasModelledAnswer }) => hasModelledAnswer && violate(text));
      const regularWrites = new Set(first.flatMap((reference) => [...reference.regularWrites]));
      const pending = () => {
        const loop = ongoingLoopIn(recorder, now());
        const costly = loop && costlyLoopIn(recorder);
        if (costly !== null) abandon?.(costly);
        return loop ?? unrestOf(recorder, now(), regularWrites);
      };
      const regular = [...regularWrites].sort().map((write) => `"${write}"`);
      return {
        ...(!hasFaults(scenario) && hotLoopMonitor(() => costlyLoopIn(recorder), abandon)),
        pending,
        // The reference runs have ended at the loop, so nothing could be compared.
        atEnd: () => obstacle !== null && context.undecided(`even without faults, ${obstacle}`),
        remarks: () => (regularWrites.size > 0 ? [remark("operator/regular-writes", regular)] : []),
      };
    },
  },
  "no-stuck-finalizer": {
    kind: "eventually",
    summary: "The operator removes its finalizers from deleted objects.",
    source: "Kubernetes, Finalizers: the controller removes its key once it has cleaned up",
    monitor(run) {
      const given = givenFinalizers(run);
      return run.obstacle === null ? { pending: () => stuckFinalizerIn(run.recorder, given) } : {};
    },
  },
  "same-final-objects": {
    kind: "eventually",
    summary: "The objects end as they do without faults.",
    source: `${SIEVE}: the end state equals that of a run without faults`,
    monitor(run, context) {
      const isEdit =
        run.scenario.workload.findLast(isStep)?.kind === "patch" && overtakenSteps(run.scenario).length === 0;
      const differenceOf: Comparison = (outcome, references, later) =>
        differenceInObjects(outcome, references, later) ?? (isEdit ? unreplacedIn(outcome, references) : null);
      const isWaiting = awaitingRepair(run, differenceOf);
      return run.obstacle === null
        ? { ...comparing(run, context, differenceOf, { hint: `${OTHER_RESULT_HINT} ${LATER_REPAIR_HINT}` }), isWaiting }
        : {};
    },
  },
  "no-extra-creation-or-deletion": {
    kind: "eventually",
    needsNoConvergence: true,
    summary: "No object is created or deleted more often than without faults.",
    source: `${SIEVE}: objects are created and deleted as in a run without faults`,
    monitor(run, context) {
      const surplusOf: Comparison = (outcome, references, later = []) => surplusIn(outcome, [...references, ...later]);
      const unsteady = unsteadyObjects(outcomesOf(run.first));
      const own = unsteady === null ? [] : [remark("operator/unsteady-count", unsteady)];
      if (run.obstacle !== null) return {};
      const monitor = comparing(run, context, surplusOf, { remarks: own, isOfEveryMoment: true });
      let checked = RUNAWAY_MIN;
      const onSend = () => {
        const [, count] = run.recorder.mostCreated;
        if (count <= checked || run.recorder.beforeRestart !== null) return;
        checked = count + RUNAWAY_MIN;
        const surplus = isRunaway(run, context.now()) ? surplusIn(run.recorder.outcome, outcomesOf(run.first)) : null;
        if (surplus !== null) context.violate(surplus, evidenceOn(surplus, run.recorder));
      };
      return { ...monitor, concerns: { messages: ["data"] }, onSend };
    },
  },
  "restart-changes-nothing": {
    kind: "eventually",
    summary: "A restart of the converged operator leaves the objects as they are.",
    source: "Kubernetes, API conventions: the system's behavior is level-based rather than edge-based",
    monitor(run, { now, violate }) {
      const { scenario, recorder, references, first } = run;
      if (run.obstacle !== null || !scenario.workload.some(isRestart)) return {};
      const remarks: Remark[] = [];
      const mayRepair = awaitingRepair(run, differenceInObjects);
      return {
        remarks: () => remarks,
        isWaiting: () => mayRepair() || isRestarting(recorder, now()),
        atEnd() {
          const { beforeRestart: before, outcome: after } = recorder;
          if (before === null || recorder.hasNodeFailed) return;
          const changeFrom = (some: readonly Reference[], later: readonly Outcome[] = []) =>
            changeByRestart(before.outcome, after, (comparison, outcome, other) =>
              withAllowances(run, now(), comparison, remarks)(outcome, [other, ...outcomesOf(some)], later),
            );
          if (changeFrom(first) === null) return;
          const all = references.all(scenario);
          const unexplained = changeFrom(all);
          if (unexplained === null) return;
          // An operator may begin its schedule anew, and so do at its start what it would otherwise do later.
          const { history } = references.until(scenario, now() + PATIENCE_MS * 1000);
          const change = changeFrom(all, outcomesOf(history.filter(({ atUs }) => atUs > all[0]!.restMs * 1000)));
          if (change === null) remarks.push(accepted(SCHEDULED_WORK, unexplained));
          else violate(change, { ...evidenceOn(change, recorder), livenessHint: RESTART_HINT });
        },
      };
    },
  },
  "no-lasting-error": {
    kind: "eventually",
    summary: "The operator does not keep retrying a write that is refused.",
    source: "Kubernetes, Controllers: a reconcile must be safe to repeat, whichever of its writes have taken effect",
    monitor({ scenario, recorder: { repeatedErrors }, references, obstacle }, { now, violate }) {
      if (obstacle !== null || !hasFaults(scenario)) return {};
      const remarks: Remark[] = [];
      // After a crash or a partition of the masters, a cache may rightly be stale until its watch reconnects.
      const isChecked = scenario.faults.length === 0;
      if (!isChecked) repeatedErrors.onFault(scenario.phases.chaosMs * 1000);
      return {
        remarks: () => remarks,
        isWaiting: () => isChecked && repeatedErrors.isUndecided(now()),
        atEnd() {
          for (const error of repeatedErrors.lasting(LASTING_US)) {
            if (references.until(scenario, now() + EARLY_US).repeatedErrors.has(error.cause)) continue;
            // Any other error may only say that the operator waits, for example until a lock expires.
            if (error.write === null || !isChecked) remarks.push(remark("operator/lasting-error", error.text));
            else
              violate(
                `after the fault, "${error.write}" is refused ${describeRepeats(error)}, and each reconcile fails: ${error.text}`,
              );
          }
        },
      };
    },
  },
} as const satisfies Record<string, BuiltIn>;

function hasFaults({ faults, workload }: Scenario): boolean {
  return faults.length > 0 || !workload.every(isStep);
}

/** Returns a function that says whether the run still differs from the first reference runs, and may yet catch up. */
function awaitingRepair(run: CheckedRun, comparison: Comparison): () => boolean {
  let last: { readonly outcome: Outcome; readonly differs: boolean } | null = null;
  return () => {
    const { outcome, beforeRestart } = run.recorder;
    if (beforeRestart !== null) return false;
    if (last?.outcome !== outcome) last = { outcome, differs: comparison(outcome, outcomesOf(run.first)) !== null };
    return last.differs && exemptionOf(run) === null;
  };
}

function outcomesOf(references: readonly { readonly outcome: Outcome }[]): readonly Outcome[] {
  return references.map(({ outcome }) => outcome);
}

/**
 * Creates a monitor that compares the run's outcome with the fault-free reference runs. A difference is a violation
 * only if further reference runs do not explain it. Those can start only after this run is over.
 *
 * @param options.isOfEveryMoment whether to compare the earlier outcomes too. Later scheduled work may hide a surplus
 * @param options.hint the sentence that reports show below a violation
 */
function comparing(
  run: CheckedRun,
  { violate }: Context,
  comparison: Comparison,
  options: { readonly remarks?: readonly Remark[]; readonly isOfEveryMoment?: boolean; readonly hint?: string } = {},
): Monitor<OperatorTypes> {
  const { scenario, recorder, references, first } = run;
  const remarks = [...(options.remarks ?? [])];
  return {
    remarks: () => remarks,
    exemptions() {
      const reason = exemptionOf(run);
      return reason === null ? [] : [{ object: "all objects", reason }];
    },
    atEnd() {
      const { final } = recorder;
      const differenceOf = withAllowances(run, final.atUs, comparison, remarks);
      const differenceFrom = (some: readonly Reference[]) => differenceOf(final.outcome, outcomesOf(some));
      if (exemptionOf(run) !== null || differenceFrom(first) === null) return;
      const allowed = allowedCountIn(final.outcome, outcomesOf(first));
      if (allowed !== null && differenceOf(allowed.outcome, outcomesOf(first)) === null) {
        remarks.push(remark("operator/count-in-range", "", allowed.reason));
        return;
      }
      const prompt = references.all(scenario);
      if (differenceFrom(prompt) === null) return;
      // These runs are compared separately. Together with the others, they would explain a failover that is half done.
      const withoutLoss = references.withoutPodLoss(scenario);
      if (withoutLoss.length > 0 && differenceFrom(withoutLoss) === null) {
        remarks.push(accepted(REPLACED_UNSEEN, differenceFrom(prompt)));
        return;
      }
      const isKept = (id: string, { objects }: Outcome) => objects.has(id);
      const finished = [...recorder.finished].filter(
        ([id]) => isKept(id, final.outcome) !== isKept(id, first[0]!.outcome),
      );
      const all = [...prompt, ...references.withSlowAnswers(scenario, new Map(finished))];
      if (differenceFrom(all) === null) {
        remarks.push(accepted(FINISHED_UNSEEN, differenceFrom(prompt)));
        return;
      }
      const moments = [...(options.isOfEveryMoment ? recorder.history : []), final];
      const lastDifferenceFrom = (some: readonly Reference[], theirs = scenario) => {
        const { history } = references.until(theirs, final.atUs + EARLY_US);
        const later = history.filter(({ atUs }) => atUs > some[0]!.restMs * 1000);
        return (
          moments
            .map(({ atUs, outcome }) =>
              differenceOf(outcome, outcomesOf(some), outcomesOf(later.filter((one) => one.atUs <= atUs + EARLY_US))),
            )
            .findLast((one) => one !== null) ?? null
        );
      };
      const isScheduled = lastDifferenceFrom(all) === null;
      const difference = isScheduled ? null : lastDifferenceFrom([...all, ...references.withoutMissedSteps(scenario)]);
      if (difference === null) {
        remarks.push(isScheduled ? accepted(SCHEDULED_WORK, differenceFrom(all)) : accepted(MISSED_STEP));
        return;
      }
      // Each order is compared separately. Together, they would explain two objects that both get the first address.
      const isOfOtherOrder = serialOrdersOf(scenario).some((workload) => {
        const serial = { ...scenario, workload };
        return (
          references.main(serial).failure === null && lastDifferenceFrom(references.first(serial), serial) === null
        );
      });
      if (isOfOtherOrder) remarks.push(accepted(OTHER_ORDER));
      else
        violate(difference, {
          ...evidenceOn(difference, recorder),
          ...omittedWrites(run),
          ...repeatedErrorIn(run),
          ...(options.hint !== undefined && { livenessHint: options.hint }),
        });
    },
  };
}

function accepted(reason: string, difference: string | null = null): Remark {
  return remark("operator/accepted-difference", difference ?? "", reason);
}

/**
 * Returns a comparison that accepts two harmless traces of a fault: a record of its error, and the early deletion of a
 * finished Job. If anything else differs too, the description still has them, because they often explain it.
 *
 * @param remarks gets a remark for each accepted difference
 */
function withAllowances(run: CheckedRun, nowUs: Micros, comparison: Comparison, remarks: Remark[]): Comparison {
  const { scenario, recorder, references } = run;
  const laterOutcome = () => references.until(scenario, nowUs + PATIENCE_MS * 1000).outcome;
  return (outcome, expected, later) => {
    const difference = comparison(outcome, expected, later);
    if (difference === null || !hasFaults(scenario)) return difference;
    const withoutRecords = withoutErrorRecords(
      outcome,
      expected,
      recorder.faultErrors.endedBy(scenario.phases.chaosMs * 1000),
    );
    const withJobs = withEarlyDeletionsUndone(withoutRecords, expected[0]!, recorder.deletedWhenFinished, laterOutcome);
    if (withJobs === outcome || comparison(withJobs, expected, later) !== null) return difference;
    remarks.push(accepted(withJobs === withoutRecords ? RECORDED_ERROR : DELETED_EARLY, difference));
    return null;
  };
}

/** Describes the error that the operator repeats most often, and only after faults. Refused writes are preferred. */
function repeatedErrorIn({ recorder, first }: CheckedRun): Evidence {
  const errors = recorder.repeatedErrors
    .lasting(0)
    .filter(({ cause }) => !first.some(({ repeatedErrors }) => repeatedErrors.has(cause)))
    .toSorted((a, b) => b.timesUs.length - a.timesUs.length);
  const error = errors.find(({ write }) => write !== null) ?? errors[0];
  return error === undefined ? {} : { repeatedError: `${describeRepeats(error)}: ${error.text}` };
}

const OMITTED_SHOWN = 4;

/** Names the writes with which the operator reacts to the last step in each fault-free run, but less often in this one. */
function omittedWrites({ scenario, recorder, first }: CheckedRun): Evidence {
  const fromUs = 1000 * (scenario.workload.findLast(isStep)?.atMs ?? 0);
  const made = recorder.writes.filter(({ atUs }) => atUs >= fromUs && atUs <= recorder.final.atUs);
  const names = new Set(first[0]!.writes.filter(({ isVisible }) => isVisible).map(describeWrite));
  const omitted = [...names].flatMap((name) => {
    const countIn = (writes: readonly RecordedWrite[]) => writes.filter((one) => describeWrite(one) === name).length;
    const count = countIn(made);
    const usual = Math.min(...first.map(({ writes }) => countIn(writes)));
    return count >= usual ? [] : count === 0 ? name : `${name} (${usual - count} of ${usual} times)`;
  });
  return omitted.length === 0 ? {} : { writtenOnlyWithoutFaults: joinNames(omitted, OMITTED_SHOWN) };
}

/** Names the objects with generated names, because the story of a replay follows the objects that a violation names. */
function evidenceOn(difference: string, { generatedKeys }: Recorder): Evidence {
  const objects = [...generatedKeys].flatMap(([id, keys]) => (difference.includes(id) ? keys : []));
  return objects.length > 0 ? { objects } : {};
}

/**
 * Whether the operator has created far more objects than further reference runs or scheduled work could explain. The run
 * then ends at once, because hundreds of pods would make it very slow.
 */
function isRunaway(run: CheckedRun, nowUs: number): boolean {
  const [id, count] = run.recorder.mostCreated;
  const isFarAbove = ({ outcome, regularWrites }: Reference) =>
    regularWrites.size === 0 && count > RUNAWAY_MIN + 3 * (outcome.created.get(id) ?? 0);
  return (
    run.first.every(isFarAbove) &&
    exemptionOf(run, nowUs) === null &&
    isFarAbove(run.references.until(run.scenario, nowUs + EARLY_US))
  );
}

/**
 * Returns the reason why a correct operator may reach a different final state than without faults, or null if there is
 * none.
 *
 * @param untilUs the commands that come after this time are left out, because they have no result yet
 */
function exemptionOf({ scenario, recorder, first }: CheckedRun, untilUs = Number.POSITIVE_INFINITY): string | null {
  if (recorder.hasNodeFailed) return "a node has failed";
  const steps = scenario.workload.filter(isStep);
  const isSame = answersIn(scenario, recorder).every(
    (answer, i) => steps[i]!.atMs * 1000 > untilUs || answer?.kind === first[0]!.answers[i]?.kind,
  );
  return isSame ? null : "a fault has changed the result of a user's command";
}

/** Returns the finalizers that the user has set on objects. They may belong to a controller that is not running. */
function givenFinalizers({ objects: first, scenario }: CheckedRun): ReadonlySet<string> {
  const objects = [
    ...first,
    ...scenario.workload.filter(isCommand).flatMap(objectsStoredBy),
  ] as unknown as KubeObject[];
  return new Set(objects.flatMap(({ metadata }) => metadata.finalizers ?? []));
}

function stuckFinalizerIn({ ledger, writes }: Recorder, given: ReadonlySet<string>): string | null {
  for (const resource of ledger.resources())
    for (const { key, object } of ledger.all(resource).values()) {
      const isHandled = () => writes.some((write) => write.key === key && write.resource.split("/")[0] === resource);
      const stuck = stuckFinalizerOf(resource, object, (name) => !given.has(name) || isHandled());
      if (stuck !== null) return stuck;
    }
  return null;
}
