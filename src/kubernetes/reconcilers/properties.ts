/** Checks the rules in a run of the simulator, and tells their violations from the limits of the simulation. */
import { EMPTY_RESULT, type MonitorContext, type Property } from "../../engine/checkers/property.ts";
import type { FencingHint } from "./fencing.ts";
import type { FinalChecks } from "./final-checks.ts";
import { describeRefusal, obstacleIn } from "./findings.ts";
import { ignoredPartsIn, UNSCHEDULABLE } from "./ignored.ts";
import { editsIn, type Playback, type PlaybackTypes, stayingAtEnd } from "./machine.ts";
import type { Move } from "./operations.ts";
import { describeWaitingPod, whyUnschedulable } from "./pods.ts";
import { type Rule, STOPS_WRITING } from "./rules.ts";
import type { Setup } from "./setup.ts";
import { withSuspects } from "./suspects.ts";
import type { Reconciled } from "./types.ts";

const STILL_CHANGING = "If regular work changes a field for ever, name it in the option ignore";

/** Names a limit of the simulation that may have kept a run from the desired state, or returns null. */
function gapIn({ allowUnsupported }: Setup, { state: { store }, end }: Playback): string | null {
  if (end!.limit !== undefined) return `the run has ended at its limit: ${end!.limit}`;
  const ignored = ignoredPartsIn(store).find((name) => !allowUnsupported.includes(name));
  if (ignored !== undefined) return `the cluster does not simulate the effect of "${ignored}"`;
  const reasons = allowUnsupported.includes(UNSCHEDULABLE) ? null : whyUnschedulable(store);
  return reasons && `a pod fits on no node (${reasons})`;
}

/** Returns a rule as a property of the process that plays a scenario. */
export function propertyOf(
  rule: Rule,
  setup: Setup,
  checks: FinalChecks,
  hintFor: FencingHint,
): Property<PlaybackTypes> {
  const { judge: judgeIn, dependsOn: _, hint, ...fields } = rule;
  return {
    ...fields,
    monitor(given) {
      const moves: Move[] = [];
      const edits: string[] = [];
      let podsTogether = false;
      const violate: typeof given.violate = (explanation, evidence, code) => {
        const faultHint = hintFor(rule, { moves, podsTogether }) ?? hint;
        const hinted = faultHint === undefined ? evidence : { ...evidence, faultHint };
        given.violate(explanation, withSuspects(hinted, given.processes[0]!.state?.state.store), code);
      };
      const context = { ...given, violate };
      const judge = judgeIn(context as unknown as MonitorContext<Reconciled>, checks);
      return {
        onBoot({ state }) {
          podsTogether = state.state.podsTogether;
          judge.step?.(null, state);
        },
        onStep(_process, before, after) {
          const arrived = after.queue.at(-1);
          if (arrived !== undefined) moves[arrived.index] = arrived.operation;
          edits.push(...editsIn(after));
          judge.step?.(before.state, after);
          if (after.end === null) return;
          if (rule.name === STOPS_WRITING && after.end.isChanging)
            return context.undecided(`${after.end.limit}, which is the limit of a run. ${STILL_CHANGING}`);
          // The system will not change any more, so there is nothing to wait for.
          const reason = judge.pending?.(after.state, stayingAtEnd(after.end, edits)) ?? null;
          if (reason === null) return;
          if (reason === EMPTY_RESULT) return context.undecided(reason);
          if (after.end.endless !== undefined) return context.violate(reason);
          const gap = gapIn(setup, after);
          if (gap !== null) return context.undecided(`${reason}, but ${gap}`);
          const waiting = describeWaitingPod(after.state.store) ?? describeRefusal(setup.api, after.state);
          if (waiting !== null) return context.violate(`${reason}; ${waiting}`);
          const obstacle = obstacleIn(setup.api, after.state);
          if (obstacle === null) context.violate(reason);
          else context.undecided(`${reason}, but Kubernetes itself is stuck, as in some known findings: ${obstacle}`);
        },
        obligations: () => judge.obligations?.(),
        remarks: () => [...(judge.remarks?.values() ?? [])],
      };
    },
  };
}
