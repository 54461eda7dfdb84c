/** Objects that make the API refuse a controller's creations, so that its syncs keep failing. */
import { weighted } from "../../../engine/generators/arbitrary.ts";
import { type Arbitrary, fc } from "../../../engine/harness/suite/fast-check.ts";
import type { ManifestSpec } from "../../cluster/scenario/schema.ts";
import { mixture } from "../shared/draws.ts";
import { objectRef } from "../shared/episode.ts";
import { deleting } from "../shared/features/lifecycle/actions.ts";
import { manifest, namespaceManifest } from "../shared/workloads.ts";
import { inOrder } from "./changes.ts";
import { ago, type Inputs } from "./component.ts";

const QUOTA = objectRef("resourcequotas", "default", "full");

/** The namespace `default`, in which nothing can be created or bound. */
export const TERMINATING_NAMESPACE = namespaceManifest("default", {
  metadata: { deletionTimestamp: ago(5) },
  status: { phase: "Terminating" },
});

/** Returns a quota that admits only `room` more objects of a resource. */
function quotaOf(resource: string, room: number): ManifestSpec {
  const hard = { [`count/${resource}`]: String(room) };
  const status = { hard, used: { [`count/${resource}`]: "0" } };
  return manifest("v1", "ResourceQuota", "default", QUOTA.name, { spec: { hard }, status });
}

/**
 * Adds a quota or a terminating namespace to a fifth of the inputs. Half of the quotas are deleted after the first few
 * retries, so that the controller must recover.
 *
 * @param resources the resources that the controller creates, as quotas name them, such as `jobs.batch`
 */
export function withRefusals(inputs: Arbitrary<Inputs>, ...resources: readonly string[]): Arbitrary<Inputs> {
  const quota = fc
    .tuple(fc.constantFrom(...resources), weighted([4, 0], [1, 1], [1, 2]), fc.boolean())
    .map(([resource, room, isLifted]) => ({
      objects: [quotaOf(resource, room)],
      workload: inOrder(isLifted ? [[30, deleting(QUOTA)]] : []),
    }));
  const refusal = mixture(
    [24, fc.constant({ objects: [], workload: [] })],
    [5, quota],
    [1, fc.constant({ objects: [TERMINATING_NAMESPACE], workload: [] })],
  );
  return fc.tuple(inputs, refusal).map(([own, { objects, workload }]) => ({
    ...own,
    objects: [...own.objects, ...objects],
    workload: [...workload, ...(own.workload ?? [])],
  }));
}
