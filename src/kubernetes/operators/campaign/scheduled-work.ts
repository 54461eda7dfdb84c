/**
 * Finds the work that an operator does by its own clock. Its timers do not tell, because many operators poll, and
 * libraries have long timers too. So one fault-free run simply waits.
 */
import type { References } from "./references.ts";
import type { ResourceWorkload } from "./resources/index.ts";
import type { Step } from "./scenario.ts";
import type { Stage } from "./stages.ts";

/** How long that run waits. Five minutes is a common period, and jitter adds up to a tenth. */
const PATIENCE_MS = 340_000;

export const LATER_WORK =
  'work that is scheduled more than 5 min after a creation is not seen, unless `resources` has a step such as { wait: "1h" }';

/** Returns the first steps of a workload, as far as they create objects and set their status. */
export function leadingCreations(steps: readonly Step[]): readonly Step[] {
  const isCreation = (step: Step) => step.kind === "apply" || (step.kind === "patch" && step.subresource === "status");
  const end = steps.findIndex((step) => !isCreation(step));
  return end < 0 ? steps : steps.slice(0, end);
}

/**
 * Returns a workload with a further step that waits until the operator has begun its next scheduled work. Returns null if
 * there is none, or if the operator works so often that every step sees it.
 *
 * @param last the last stage of the workload
 */
export function waitForWork(workload: ResourceWorkload, last: Stage, references: References): ResourceWorkload | null {
  if (last.reference.regularWrites.size > 0) return null;
  const fromMs = last.scenario.phases.chaosMs;
  const { writes } = references.until(last.scenario, (last.atMs + PATIENCE_MS) * 1000);
  const write = writes.find(({ atUs, isVisible }) => isVisible && atUs > fromMs * 1000);
  if (write === undefined) return null;
  const seconds = Math.ceil((write.atUs / 1000 - fromMs) / 1000);
  const name = workload.name.replace(/: create, .*/, ": create");
  return {
    name: `${name}${name && ", "}wait ${seconds} s`,
    steps: [...workload.steps, { kind: "wait", atMs: 0, durationMs: seconds * 1000 }],
  };
}
