import type { ProcessId } from "../../../models/kernel/index.ts";
import { outageKindsOf } from "../../api/failovers.ts";
import { withTimers } from "../../api/fault-points.ts";
import { type FaultScope, requestsAndFaults } from "../../api/faults.ts";
import { anyLongRun, anyWaitMs, type GivenPhases, type LongRun, PROGRAM_LIMITS } from "../../api/generator/plan.ts";
import type { Observation, Platform } from "../../api/generator/platform.ts";
import { variationsFor, variationsOfRun, withVariations } from "../../api/kernel-variations.ts";
import { type Remark, remark } from "../../engine/checkers/remarks.ts";
import { type Arbitrary, fc } from "../../engine/harness/suite/fast-check.ts";
import type { Profile } from "../../engine/harness/suite/suite.ts";
import { formatMicros } from "../../engine/narration/text.ts";
import { CONNECTION_FAULTS } from "../../engine/simulator/fault-kinds.ts";
import type { ProgramTypes } from "../sandbox/node/machine.ts";
import {
  type Actions,
  withAimedFault,
  withConnectionFaults,
  withGoroutinePauses,
  withLongFault,
} from "./aimed-faults.ts";
import { connectionRun } from "./connection-runs.ts";
import { ExpiryRuns, isExpiryRun } from "./expiry-runs.ts";
import { canAffect, withFileFaults } from "./file-faults.ts";
import { TimingObserver } from "./observer.ts";
import { withQuietEnding } from "./quiet-endings.ts";

/**
 * The remark that warns the user that faults may be too short for some of the programs' timeouts. Faults are fitted
 * only to the durations that a fault-free run reveals.
 */
function remarkOnUnseen({ chaosMs }: GivenPhases): Remark {
  const advice =
    chaosMs === undefined
      ? "set chaosMs for long ones"
      : `chaosMs (${formatMicros(chaosMs * 1000)}) must be several times their length`;
  return remark("timers/unseen", "", advice);
}

interface Programs {
  /** The processes that run the setup programs. */
  readonly jobs: readonly ProcessId[];
  /** seatrial's own databases, at whose file calls no fault is aimed. */
  readonly builtIn: readonly ProcessId[];
  readonly goHosts: readonly ProcessId[];
  /** Whether the programs must recover without the help of probes. */
  readonly isQuiet: boolean;
}

/**
 * Adapts the generated runs to the timing of the programs. Most runs are as short as those of a
 * state machine. The others have one fault that outlasts a long duration, such as a lease, and continue until timers of
 * that length have had their effect.
 */
export function programPlatform(
  given: GivenPhases,
  deployment: Pick<FaultScope, "deployed" | "graceMs">,
  programs: Programs,
): Platform<ProgramTypes> {
  const observe = () => observePrograms(given, programs);
  return { given, limits: PROGRAM_LIMITS, deployment, remarks: [remarkOnUnseen(given)], observe };
}

function observePrograms(given: GivenPhases, { jobs, builtIn, goHosts, isQuiet }: Programs): Observation<ProgramTypes> {
  const observer = new TimingObserver(jobs);
  const lastingHosts = () => observer.lastingHosts.filter((id) => !builtIn.includes(id));
  let expiries: ExpiryRuns | undefined;
  return {
    tell: (entry) => observer.tell(entry),
    lastingHosts,
    durations: () => observer.timing.durations,
    timing: () => observer.timing,
    ordinary({ scope: basic, workload, scenarioWith }, profile, plan, runNumber) {
      const { timing } = observer;
      const ofConnections = basic.kinds.filter((kind) => CONNECTION_FAULTS.includes(kind));
      const kinds = basic.kinds.filter(
        (kind) => !ofConnections.includes(kind) && canAffect(kind, basic, observer.fileCalls),
      );
      const fileCalls = observer.fileCalls.filter(({ process }) => !builtIn.includes(process));
      const scope = { ...basic, kinds, faultFreeRun: withTimers(basic.faultFreeRun, plan.shortMs) };
      const pausable = goHosts.filter((id) => scope.ids.includes(id));
      const isOnly = kinds.length === 0;
      const withBroken = (actions: Actions, chaosMs: number) =>
        ofConnections.length > 0 && (timing.hasConnections || isOnly)
          ? withConnectionFaults(actions, { ...scope, kinds: ofConnections }, timing.requests, chaosMs, isOnly)
          : fc.constant(actions);
      const run = (long: LongRun | null): Arbitrary<{ readonly system: object }> => {
        const gapMs = long?.gapMs ?? 0;
        const windowMs = profile.chaosMsMax - (given.chaosMs === undefined ? 0 : gapMs);
        const within: Profile = { ...profile, chaosMsMax: windowMs };
        const phases = { chaosMs: windowMs + gapMs, settleMs: plan.settleMs };
        return requestsAndFaults(within, scope, workload.arbitrary(within)).chain((drawn) => {
          const actions = drawn as Actions;
          const more = () => {
            if (gapMs > 0) return withLongFault(actions, scope, timing.requests, windowMs, gapMs);
            if (scope.kinds.length === 0) return fc.constant(actions);
            return fc.oneof(fc.constant(actions), withAimedFault(actions, scope, timing.requests, windowMs));
          };
          const all = more()
            .chain((changed) => withBroken(changed, phases.chaosMs))
            .chain((changed) => withFileFaults(changed, scope, fileCalls, phases.chaosMs))
            .chain((changed) => withGoroutinePauses(changed, scope, pausable, phases.chaosMs));
          return fc
            .noBias(fc.tuple(all, fc.boolean(), anyWaitMs(plan, long, runNumber), fc.boolean()))
            .map(([changed, newProcessIds, observeMs, concurrentSyncs]) => ({
              ...drawn,
              ...changed,
              phases: { ...phases, observeMs },
              system: { ...(newProcessIds && { newProcessIds }), ...(concurrentSyncs && { concurrentSyncs }) },
            }));
        });
      };
      const reshape =
        runNumber === undefined || profile.faultsMax === 0
          ? null
          : connectionRun({ scope: basic, given, timing, transfers: observer.transfers }, runNumber);
      const runs = reshape === null ? anyLongRun(plan).chain(run) : run(null);
      const exitsWhenIdle = lastingHosts();
      const settings = { ...variationsOfRun(runNumber), ...(exitsWhenIdle.length > 0 && { exitsWhenIdle }) };
      const scenarios = withVariations(runs, variationsFor(basic.kinds)).map(([drawn, variations]) =>
        scenarioWith({ ...drawn, system: { ...drawn.system, ...variations, ...settings } }),
      );
      return reshape === null ? scenarios : scenarios.chain((scenario) => fc.noBias(reshape(scenario)));
    },
    vary(scenario, parts, profile, plan, run) {
      const { timing } = observer;
      const scope = { ...parts.scope, ...(profile.faultsMax === 0 && { kinds: [] }) };
      if (given.chaosMs === undefined && outageKindsOf(scope.kinds).length > 0 && isExpiryRun(run)) {
        expiries ??= new ExpiryRuns(parts, timing);
        const runs = expiries.from(scenario, profile, (gapMs) => given.settleMs ?? plan.settleMs + gapMs);
        if (runs !== null) return runs;
      }
      const subject = { scope, given, timing, windowMs: profile.chaosMsMax };
      return isQuiet ? withQuietEnding(scenario, subject, run) : fc.constant(scenario);
    },
  };
}
