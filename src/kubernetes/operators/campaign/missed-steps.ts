/** Computes how a user's commands appear to an operator that missed some of them because of a fault. */
import type { Json, KubeObject } from "../../../../models/machinery/kinds/index.ts";
import { mergePatch } from "../../../../models/machinery/patch.ts";
import type { ManifestSpec } from "../../cluster/scenario/schema.ts";
import { isStep, overtakenSteps, type Scenario, type Step } from "./scenario.ts";

/**
 * Returns the variants of the user's command sequence that the operator may have observed because of a fault. A variant
 * omits commands that the operator may not have finished before the next one arrived, or merges later edits into an
 * object's creation.
 */
export function seenVariantsOf(scenario: Scenario): readonly (readonly Step[])[] {
  const steps = scenario.workload.filter(isStep);
  const missed: readonly Step[] = overtakenSteps(scenario).filter(({ kind }) => kind !== "delete");
  const choices = [...missed.map((step) => [step]), ...(missed.length > 1 ? [missed] : [])];
  return [
    ...choices.map((left) => steps.filter((step) => !left.includes(step))),
    ...missed.flatMap((step) => createdWithEdits(steps, steps.indexOf(step))),
  ];
}

/**
 * For each edit that follows the creation at index `at`, returns a step sequence in which the object is created with
 * that edit already applied.
 */
function createdWithEdits(steps: readonly Step[], at: number): readonly (readonly Step[])[] {
  const [creation, edit] = steps.slice(at);
  if (creation?.kind !== "apply" || creation.objects.length !== 1) return [];
  if (edit?.kind !== "patch" || edit.type !== "merge" || edit.subresource) return [];
  const object = creation.objects[0]!;
  if ((object as unknown as KubeObject).metadata.name !== edit.name) return [];
  const edited = mergePatch(object as Json, edit.patch as Json) as ManifestSpec;
  const merged = steps.toSpliced(at, 2, { ...creation, objects: [edited] });
  return [merged, ...createdWithEdits(merged, at)];
}
