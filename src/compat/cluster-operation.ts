import { type Arbitrary, fc } from "../engine/harness/suite/fast-check.ts";
import type { ClusterOperation } from "../kubernetes/cluster/scenario/operations.ts";
import { session } from "../kubernetes/suites/shared/episode.ts";
import { type OperationContext, type OperationKind, untimedOperation } from "../kubernetes/suites/shared/operations.ts";

/**
 * Generates a user's operation on a cluster, of one of these kinds and at a random time. The generated value is null if
 * the run has no object for such an operation.
 */
export function clusterOperation(
  kinds: readonly OperationKind[],
  context: OperationContext,
): Arbitrary<ClusterOperation | null> {
  if (kinds.length === 0) return fc.constant(null);
  const atMs = fc.integer({ min: Math.min(3000, context.chaosMs), max: context.chaosMs });
  return fc
    .tuple(
      fc.record({ atMs, session }),
      fc.oneof(...kinds.map((kind) => untimedOperation(kind, context) ?? fc.constant(null))),
    )
    .map(([when, operation]) => (operation === null ? null : ({ ...operation, ...when } as ClusterOperation)));
}
