/**
 * Identifies the system that a user's simulation tests on this machine. Equal sources do not, because a simulation may
 * read environment variables, or files that Git ignores.
 */
import { type CampaignPlan, scenarioOf } from "../../engine/harness/campaign/campaign.ts";
import { runScenario } from "../../engine/harness/run/run.ts";
import type { AnySuite } from "../../engine/harness/suite/suite.ts";
import { hashTexts } from "../../engine/simulator/hash.ts";
import { timeLimit } from "../abort.ts";
import type { PlanTask } from "./batch.ts";
import type { TaskRunner } from "./tasks.ts";

/** The most runs and events of a fingerprint. Those of programs and clusters cost far more than those of machines. */
const BUDGETS = { ofMachines: { runs: 100, events: 50_000 }, ofOthers: { runs: 3, events: 10_000 } };

/** The fingerprint of a system whose first runs kill their worker or never end. Its campaign reports that error. */
const UNFINISHED = "unfinished";

/**
 * Hashes the properties of a suite, and the traces and verdicts of the first generated runs of a campaign. Every shard
 * makes the same runs for it.
 */
export function fingerprintOf(suite: AnySuite, { plan }: PlanTask): string {
  const budget = suite.walks === undefined ? BUDGETS.ofOthers : BUDGETS.ofMachines;
  // The run numbers of `verify` stand for searches.
  const runs = Math.min(budget.runs, plan.verification === undefined ? plan.runs : budget.runs);
  const facts = suite.properties.map(({ id, kind }) => `${id} ${kind}`);
  for (let run = 0, left = budget.events; run < runs && left > 0; run++) {
    const { events, text } = summarizeRun(suite, plan, run, left);
    facts.push(text);
    left -= events;
  }
  return hashTexts(facts);
}

/** The summary has no message, because one may contain a path of this machine. */
function summarizeRun(suite: AnySuite, plan: CampaignPlan, run: number, eventsMax: number) {
  try {
    const { hash, events, verdict, reached } = runScenario(suite, scenarioOf(suite, plan, run), { eventsMax });
    const end = verdict.kind === "violated" ? verdict.violation.property : verdict.kind;
    return { events, text: [hash, end, ...reached].join(" ") };
  } catch {
    return { events: 0, text: "error" };
  }
}

/** Makes the fingerprint of a campaign in a worker. Returns null if `signal` is aborted first. */
export async function takeFingerprint(
  pool: TaskRunner,
  plan: CampaignPlan,
  runSecondsMax: number,
  signal: AbortSignal,
): Promise<string | null> {
  const limit = AbortSignal.any([signal, timeLimit(BUDGETS.ofOthers.runs * runSecondsMax)]);
  const fingerprint = await pool.run("fingerprint", { suite: plan.suite, plan }, limit).catch(() => UNFINISHED);
  return signal.aborted ? null : fingerprint;
}
