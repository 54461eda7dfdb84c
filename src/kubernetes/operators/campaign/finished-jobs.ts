/**
 * Allows for an operator that deletes a finished Job or pod earlier than without faults, as in a cleanup at its start.
 * The fault-free runs then merely end before that object's time is up.
 */
import type { Outcome } from "./comparison.ts";
import { type Content, childOf } from "./objects.ts";

/**
 * Returns the outcome as if the finished Jobs and pods that a reference run still has had not been deleted yet. That
 * run must delete them too, by their `ttlSecondsAfterFinished` or within a few minutes. Returns the same outcome if
 * there are none.
 *
 * @param deleted the contents of the objects whose deletion began after they had finished, by id
 * @param laterOutcome continues the reference run, which takes time
 */
export function withEarlyDeletionsUndone(
  outcome: Outcome,
  reference: Outcome,
  deleted: ReadonlyMap<string, readonly Content[]>,
  laterOutcome: () => Outcome,
): Outcome {
  let result = outcome;
  for (const [id, contents] of deleted) {
    const found = outcome.objects.get(id) ?? [];
    const expected = reference.objects.get(id) ?? [];
    const deletionsIn = (one: Outcome) => one.deleted.get(id) ?? 0;
    const count = Math.min(expected.length - found.length, contents.length, deletionsIn(outcome));
    if (count <= 0) continue;
    const isDue = expected.every(hasTimeToLive) || deletionsIn(laterOutcome()) >= deletionsIn(reference) + count;
    if (!isDue) continue;
    result = {
      ...result,
      objects: new Map(result.objects).set(id, [...found, ...contents.slice(-count)]),
      deleted: new Map(result.deleted).set(id, deletionsIn(outcome) - count),
    };
  }
  return result;
}

function hasTimeToLive(content: Content): boolean {
  return childOf(childOf(content, "spec"), "ttlSecondsAfterFinished") !== undefined;
}
