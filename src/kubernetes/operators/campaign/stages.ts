/** Gives the steps of a workload their times: each comes when the fault-free run has come to rest after the last. */

import type { Reference, References } from "./references.ts";
import type { ResourceWorkload } from "./resources/index.ts";
import type { Scenario } from "./scenario.ts";

/** A workload up to one of its steps. */
export interface Stage {
  /** `in step 2 of "scale down and up"` */
  readonly label: string;
  /** It has no faults. Its chaos phase ends when the next step would come. */
  readonly scenario: Scenario;
  readonly reference: Reference;
  /** The time of its last step. */
  readonly atMs: number;
}

/** For runs that are slower than the reference. */
const MARGIN_MS = 3000;

/**
 * The start of the operator, and each step. They end with the first stage in which the operator does not work.
 *
 * @param base a scenario with the cluster, and without a workload
 */
export function stagesOf(
  base: Scenario,
  { name, steps }: ResourceWorkload,
  references: References,
  failureOf: (reference: Reference) => string | null,
): readonly Stage[] {
  const stageOf = (label: string, workload: Scenario["workload"], atMs: number): Stage => {
    const reference = references.main({ ...base, workload });
    // Whole seconds, which shrinking leaves alone: each other time would need references of its own.
    const chaosMs = Math.ceil((Math.max(atMs, reference.restMs) + MARGIN_MS) / 1000) * 1000;
    return { label, scenario: { ...base, workload, phases: { ...base.phases, chaosMs } }, reference, atMs };
  };
  const stages = [stageOf("at the start", [], 0)];
  for (const [i, step] of steps.entries()) {
    const { scenario, reference } = stages.at(-1)!;
    if (failureOf(reference) !== null) break;
    const atMs = scenario.phases.chaosMs;
    stages.push(stageOf(`in step ${i + 1} of "${name}"`, [...scenario.workload, { ...step, atMs }], atMs));
  }
  return stages;
}
