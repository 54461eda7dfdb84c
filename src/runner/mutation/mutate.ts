/** Tries the mutants of a plan, several at a time. */
import { setMaxListeners } from "node:events";
import { availableParallelism } from "node:os";
import type { MutationResult, TestedMutant } from "../../engine/harness/results/mutation.ts";
import { describeOutcome } from "../../engine/reporters/mutation/text.ts";
import { findingsForWorkers } from "../bugs/known-findings.ts";
import { projectPath, shellQuote, suitesOptions } from "../failure-files.ts";
import type { Baseline } from "./baseline.ts";
import type { PlannedMutant } from "./mutants.ts";
import type { MutateOptions, MutationPlan } from "./plan.ts";
import type { BaselineRun } from "./reach.ts";
import { Trial, type TrialContext } from "./trial.ts";
import { WorkerSlot } from "./worker-slot.ts";

/**
 * Tests all mutants of a plan. Each mutant runs on a single worker, so that its outcome does not depend on the number
 * of workers.
 */
export async function testMutants(
  given: readonly string[],
  plan: MutationPlan,
  { reach, result: { suites } }: Baseline,
  context: Omit<TrialContext, "worker" | "modules" | "suites">,
): Promise<MutationResult> {
  const { mutants, modules, findings, population } = plan;
  const { options, progress } = context;
  const failure = new AbortController();
  const signal = AbortSignal.any([context.signal, failure.signal]);
  const tested = new Map<PlannedMutant, TestedMutant>();
  const waiting = mutants.values();
  const runLane = async () => {
    const worker = new WorkerSlot({ suites: modules, findings: findingsForWorkers(findings) }, signal);
    try {
      for (const mutant of waiting) {
        const runs = interleave(plan.suitesOf(mutant).map((suite) => reach.get(suite)!.runsOf(mutant)));
        const result = await new Trial(mutant, runs, { ...context, signal, modules, worker, suites }).test();
        if (result === null) return;
        tested.set(mutant, result);
        progress.update(`${tested.size} of ${mutants.length} tested`);
        if (runs.length > 0) progress.say(`${tested.size}/${mutants.length} ${mutant.id}: ${describeOutcome(result)}`);
      }
    } catch (error) {
      failure.abort(error);
    } finally {
      await worker.close();
    }
  };
  progress.begin("testing mutants");
  const lanes = Math.min(options.workers ?? availableParallelism(), mutants.length);
  // Lift the listener limit: each lane adds a listener, and Node.js warns above ten.
  setMaxListeners(0, signal);
  await Promise.all(Array.from({ length: lanes }, runLane));
  failure.signal.throwIfAborted();
  return {
    mutants: mutants.flatMap((mutant) => tested.get(mutant) ?? []),
    planned: mutants.length,
    population,
    command: retryCommandOf(given, options),
    scoreMin: options.minScore ?? null,
  };
}

/**
 * Interleaves the runs of several suites: first run of each, then the second ones, and so on. This keeps one suite from
 * using up the time of the others.
 */
function interleave(lists: readonly (readonly BaselineRun[])[]): readonly BaselineRun[] {
  const length = Math.max(...lists.map((list) => list.length));
  return Array.from({ length }, (_, i) => lists.flatMap((list) => list[i] ?? [])).flat();
}

/** Returns the command that tests a mutant in the same way, if `--mutant` is added. */
export function retryCommandOf(
  given: readonly string[],
  { suites = [], findings = [], seed, profile, runs, bounds = [], seconds, runTimeout }: MutateOptions,
) {
  return [
    ["npx seatrial mutate", ...given.map(shellQuote)].join(" ") + suitesOptions(suites),
    ...findings.map((path) => `--findings ${shellQuote(projectPath(path))}`),
    `--seed ${seed} --profile ${shellQuote(profile)}`,
    ...(runs === undefined ? [] : [`--runs ${runs}`]),
    ...bounds.map((limits) => `--bounds ${Object.entries(limits).map((entry) => entry.join("="))}`),
    `--seconds ${seconds} --run-timeout ${runTimeout}s`,
  ].join(" ");
}
