import { availableParallelism } from "node:os";
import type { Bounds } from "../../engine/explorer/types.ts";
import { pluralize } from "../../engine/narration/numbers.ts";
import { formatSeconds } from "../../engine/reporters/format.ts";
import type { SuitePlan } from "../../runner/campaign/run-suites.ts";
import { planCampaign, type RunOptions } from "../../runner/commands/run.ts";
import { planVerification, SEARCH_BYTES_MAX } from "../../runner/commands/verify.ts";
import { UsageError } from "../../runner/files/usage-error.ts";
import { CampaignWorkers } from "../../runner/workers/campaign-workers.ts";
import { announce } from "../announce.ts";
import type { ExitStatus } from "../exit.ts";
import { commandsAfterVerify } from "../next-commands.ts";
import type { TypedCommand } from "../typed-command.ts";
import { prepareReports, runAndReport } from "./run.ts";

export interface VerifyOptions extends Omit<RunOptions, "profile" | "corpus"> {
  readonly bounds?: readonly Partial<Bounds>[];
  readonly memory?: number;
}

/** The time for each suite whose bounds are widened, unless the command has a time limit. */
const WIDENING_SECONDS = 30;

/** Explores all states of simulations within bounds, and reports the result as `run` does. */
export function verifyCommand(given: readonly string[], own: VerifyOptions, typed: TypedCommand): Promise<ExitStatus> {
  const commands = commandsAfterVerify(typed, own);
  return CampaignWorkers.use(async (threads) => {
    const options = { ...own, profile: "quick", corpus: false, bail: true };
    if (given.length === 0 && own.suites === undefined)
      throw new UsageError("expected a file that calls simulate with a machine");
    const reports = prepareReports(options);
    announce("verifying", given.length > 0 ? given : (own.suites ?? []));
    // Each of the given bounds is one search, which needs only one worker.
    const hasWorkForAll = own.bounds === undefined || own.bounds.length >= (own.workers ?? availableParallelism());
    const campaign = await planCampaign(given, 1, options, hasWorkForAll && given.length > 0 ? threads : undefined);
    const named =
      given.length > 0 ? campaign.plans : campaign.plans.filter(({ suite }) => suite.exploration !== undefined);
    const plans = (named.length > 0 ? named : campaign.plans).map((plan) =>
      planVerification(plan, own.bounds, own.memory ?? SEARCH_BYTES_MAX),
    );
    const workers = Math.min(own.workers ?? availableParallelism(), Math.max(...plans.map(({ plan }) => plan.runs)));
    const timed = plans.map((one) =>
      one.plan.verification!.given.length === 0 && own.time === undefined
        ? { ...one, secondsMax: WIDENING_SECONDS }
        : one,
    );
    const plan = timed.length > 2 ? pluralize(timed.length, "suite") : timed.map(describePlan).join("; ");
    return runAndReport({ ...campaign, plans: timed, workers }, options, reports, { plan, commands }, threads);
  });
}

function describePlan({ suite, plan, secondsMax }: SuitePlan): string {
  const limit = secondsMax === undefined ? "" : `, for ${formatSeconds(secondsMax)}`;
  const how =
    plan.verification!.given.length > 0
      ? pluralize(plan.runs, "search", "searches")
      : `wider and wider bounds, then runs and walks${limit}`;
  return `${suite.name} (${how})`;
}
