import type { ProcessId } from "../../../models/kernel/index.ts";
import { withTimers } from "../../api/fault-points.ts";
import { type FaultScope, type RunGenerator, requestsAndFaults } from "../../api/faults.ts";
import { weighted } from "../../engine/generators/arbitrary.ts";
import { type Arbitrary, fc } from "../../engine/harness/suite/fast-check.ts";
import type { Profile } from "../../engine/harness/suite/suite.ts";
import { formatMicros } from "../../engine/narration/text.ts";
import { CONNECTION_FAULTS } from "../../engine/simulator/connection-faults.ts";
import type { ProgramTypes } from "../sandbox/node/machine.ts";
import {
  type Actions,
  withAimedFault,
  withConnectionFaults,
  withGoroutinePauses,
  withLongFault,
} from "./aimed-faults.ts";
import { canAffect, withFileFaults } from "./file-faults.ts";
import { TimingObserver } from "./observer.ts";
import { type GivenPhases, type LongRun, planTime } from "./plan.ts";

/**
 * The factor that converts the fraction of runs planned for each kind of long run into a weight for the random choice
 * between kinds. Weights must be integers.
 */
const PARTS = 100_000;
/** The fractional parts of its multiples are spread evenly, so even a short campaign gets its share of the waits. */
const GOLDEN_RATIO = (1 + Math.sqrt(5)) / 2;

/**
 * The remark that warns the user that faults may be too short for some of the programs' timeouts. Faults are fitted
 * only to the durations that a fault-free run reveals.
 */
function remarkOnUnseen({ chaosMs }: GivenPhases): string {
  const advice =
    chaosMs === undefined
      ? "set chaosMs for long ones"
      : `chaosMs (${formatMicros(chaosMs * 1000)}) must be several times their length`;
  return `faults may be too short to outlast deadlines in memory or files, or timers that start after a fault; ${advice}`;
}

/**
 * Creates a generator of runs that are adapted to the timing of the programs. Most runs are as short as those of a
 * state machine. The others have one fault that outlasts a long duration, such as a lease, and continue until timers of
 * that length have had their effect.
 *
 * @param jobs the processes that run the setup programs
 * @param builtIn seatrial's own databases, at whose file calls no fault is aimed
 * @param goHosts the processes that run Go programs
 */
export function programRuns(
  given: GivenPhases,
  deployment: Pick<FaultScope, "deployed" | "graceMs">,
  jobs: readonly ProcessId[],
  builtIn: readonly ProcessId[],
  goHosts: readonly ProcessId[],
): RunGenerator<ProgramTypes> {
  const observer = new TimingObserver(jobs);
  let remarks: readonly string[] = [];
  return {
    tell: (entry) => observer.tell(entry),
    remarks: () => remarks,
    missedTimers: ({ chaosMsMax }) => planTime(observer.timing, chaosMsMax, given).missed,
    arbitrary(profile, basic, workload, runNumber) {
      const { timing } = observer;
      const plan = planTime(timing, profile.chaosMsMax, given);
      remarks = basic.kinds.length > 0 ? [remarkOnUnseen(given)] : [];
      const ofConnections = basic.kinds.filter((kind) => CONNECTION_FAULTS.includes(kind));
      const kinds = basic.kinds.filter(
        (kind) => !ofConnections.includes(kind) && canAffect(kind, basic, observer.fileCalls),
      );
      const fileCalls = observer.fileCalls.filter(({ process }) => !builtIn.includes(process));
      const scope = { ...basic, ...deployment, kinds, habits: withTimers(basic.habits, plan.shortMs) };
      const pausable = goHosts.filter((id) => scope.ids.includes(id));
      const spread = runNumber === undefined ? undefined : ((runNumber + 1) * GOLDEN_RATIO) % 1;
      const isOnly = kinds.length === 0;
      const withBroken = (actions: Actions, chaosMs: number) =>
        ofConnections.length > 0 && (timing.hasConnections || isOnly)
          ? withConnectionFaults(actions, { ...scope, kinds: ofConnections }, timing.requests, chaosMs, isOnly)
          : fc.constant(actions);
      const run = ({ gapMs, observeMs }: Omit<LongRun, "share">): Arbitrary<object> => {
        const windowMs = profile.chaosMsMax - (given.chaosMs === undefined ? 0 : gapMs);
        const within: Profile = { ...profile, chaosMsMax: windowMs };
        const phases = { chaosMs: windowMs + gapMs, settleMs: plan.settleMs, observeMs };
        return requestsAndFaults(within, scope, workload(within)).chain((drawn) => {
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
            .noBias(fc.tuple(all, fc.boolean(), fc.nat(PARTS - 1), fc.boolean()))
            .map(([changed, newProcessIds, part, concurrentSyncs]) => {
              const waitsMs = plan.waits
                .filter(({ share }) => (spread ?? part / PARTS) < share)
                .map((wait) => wait.observeMs);
              return {
                ...drawn,
                ...changed,
                phases: { ...phases, observeMs: Math.max(observeMs, ...waitsMs) },
                system: { ...(newProcessIds && { newProcessIds }), ...(concurrentSyncs && { concurrentSyncs }) },
              };
            });
        });
      };
      const long = plan.longRuns.map((one) => [Math.ceil(one.share * PARTS), one] as const);
      const rest = long.reduce((left, [parts]) => left - parts, PARTS);
      return fc.noBias(weighted<Omit<LongRun, "share">>([rest, { gapMs: 0, observeMs: 0 }], ...long)).chain(run);
    },
  };
}
