/** Finds out whether a violation needs a fault that lets an outdated write follow a newer one. */
import { pluralize } from "../../engine/narration/numbers.ts";
import { joinNames } from "../../engine/narration/text.ts";
import type { FinalChecks } from "./final-checks.ts";
import { generate } from "./generate.ts";
import { editsIn, playbacksOf, stayingAtEnd } from "./machine.ts";
import type { Move, Plan } from "./operations.ts";
import { judgesOf, type Rule } from "./rules.ts";
import type { Setup } from "./setup.ts";
import type { State } from "./state.ts";
import { rememberedSteps } from "./steps.ts";
import type { Survey } from "./survey.ts";
import { RECONCILER_FAULTS, type ReconcilerFault } from "./types.ts";
import { World } from "./world.ts";

/** Each such fault, and the one that differs from it only in that no outdated write follows. */
const PLAIN_FAULTS: Partial<Record<ReconcilerFault, ReconcilerFault>> = {
  lateRequest: "lostRequest",
  twoLeaders: "restart",
  staleRestart: "restart",
};

/** The trial of the other faults ends after this many runs, or after the run that exceeds this many steps. */
const RUNS_MAX = 200;
const STEPS_MAX = 5000;

/** Returns the remedies for the violation of a rule by some operations, unless that needs no such fault. */
export type FencingHint = (rule: Rule, plan: Plan) => string | undefined;

export function fencingHints(
  setup: Setup,
  rules: readonly Rule[],
  checks: FinalChecks,
  survey: () => Survey,
): FencingHint {
  const world = new World({ ...setup, allowedFaults: RECONCILER_FAULTS });
  const tryOtherFaults = (): string => {
    const faults = setup.faults.filter((fault) => !(fault in PLAIN_FAULTS));
    const others = rememberedSteps(new World({ ...setup, faults }));
    let runs = 0;
    for (let steps = 0; runs < RUNS_MAX && steps < STEPS_MAX; runs++) {
      const played = play(world, rules, checks, generate(others, survey(), runs, runs));
      if (played.isViolated) return "The other faults cause a violation too";
      steps += played.steps;
    }
    return `With only the other faults, the properties held in ${pluralize(runs, "run")}`;
  };
  let ofOthers: string | undefined;
  return (rule, { moves, podsTogether }) => {
    const faults = new Set(
      moves.flatMap((move) => (move.kind === "fault" && move.fault in PLAIN_FAULTS ? move.fault : [])),
    );
    if (faults.size === 0 || play(world, [rule], checks, { moves: moves.map(withPlainFault), podsTogether }).isViolated)
      return undefined;
    ofOthers ??= tryOtherFaults();
    return `This violation needs ${joinNames([...faults])}, after which an outdated write can follow a newer one. ${ofOthers}. To survive such faults, fence the writes with an optimistic lock, a precondition or a token. A real cluster has them too, so leave them out of the option faults only if you accept this bug.`;
  };
}

function play(world: World, rules: readonly Rule[], checks: FinalChecks, plan: Plan) {
  let isViolated = false;
  const violate = () => {
    isViolated = true;
  };
  const judges = judgesOf(rules, checks, { violate });
  const edits: string[] = [];
  let before: State | null = null;
  let steps = 0;
  for (const playback of playbacksOf(world, plan)) {
    const { state, end } = playback;
    edits.push(...editsIn(playback));
    for (const judge of judges) judge.step?.(before, playback);
    if (end !== null && end.limit === undefined)
      isViolated ||= judges.some((judge) => typeof judge.pending?.(state, stayingAtEnd(end, edits)) === "string");
    if (isViolated) break;
    before = state;
    steps++;
  }
  return { isViolated, steps };
}

function withPlainFault(move: Move): Move {
  return move.kind === "fault" ? { ...move, fault: PLAIN_FAULTS[move.fault] ?? move.fault } : move;
}
