/**
 * Generates dry runs for the validation of a Job's status. Those rules depend on states that the Jobs of ordinary
 * workloads are seldom in when a dry run arrives.
 */
import { JOB } from "../../../../../../properties/apiserver/kinds/batch.ts";
import { merged } from "../../../../../../properties/apiserver/kinds/evaluate.ts";
import { patchesOf } from "../../../../../../properties/apiserver/kinds/index.ts";
import { JOB_STATES } from "../../../../../../properties/apiserver/kinds/job-status.ts";
import { recordedKindOf } from "../../../../../../properties/apiserver/recorded/table.ts";
import { type Arbitrary, fc } from "../../../../../engine/harness/suite/fast-check.ts";
import { episodeStart, session } from "../../episode.ts";
import { manifest } from "../../workloads.ts";
import type { ClusterPart, FeatureContext } from "../feature.ts";
import { command } from "./rounds.ts";

/**
 * Generates a test of Job status validation. A Job that no controller of the cluster manages is given a status, and all
 * example patches are then sent to it as dry runs.
 */
export function jobStatuses(context: FeatureContext): Arbitrary<ClusterPart> {
  return fc.tuple(fc.constantFrom(...JOB_STATES), episodeStart(context, 1000), session).map(([state, atMs, by]) => {
    const { status = {}, spec } = merged(recordedKindOf("jobs")!.sample, state);
    const job = manifest("batch/v1", "Job", "default", "foreign", {
      spec: { ...spec, managedBy: "example.com/queue" },
    });
    const commands = [
      command.patch(job, { status }, { subresource: "status", dryRun: false }),
      ...patchesOf(JOB).map(({ patch, ...options }) => command.patch(job, patch, options)),
    ];
    return { objects: [job], workload: commands.map((one) => ({ ...one, atMs, session: by })) };
  });
}
