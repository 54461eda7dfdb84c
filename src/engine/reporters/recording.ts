/** The advice for violations that the user has not caused, and cannot be expected to fix. */
import type { CampaignResult } from "../harness/results/result.ts";
import { sumBy } from "../simulator/collections.ts";

/** Returns the failure files of these violations. Later campaigns run each of them first, so none may be left out. */
export function filesToRecord(result: CampaignResult): readonly string[] {
  const runs = rowsWithCause(result).flatMap((row) => [row, ...(row.otherRuns ?? [])]);
  return [...new Set(runs.flatMap(({ scenarioFile }) => scenarioFile ?? []))];
}

/** Returns the sentences that say how a job can go on, or null if no violation calls for them. */
export function describeRecording(result: CampaignResult): string | null {
  const { length } = filesToRecord(result);
  if (length === 0) return null;
  const files = length === 1 ? "the failure file" : "the failure files";
  const hasMore = sumBy(rowsWithCause(result), ({ occurrences }) => occurrences) > length;
  return [
    `To let your job go on, give it --seed ${result.seed}, and commit a copy of ${files} in scenarios/findings.`,
    "Such a file excuses only its own run.",
    ...(hasMore ? ["Further runs fail in the same way, so repeat this step for each, or choose another seed."] : []),
  ].join(" ");
}

function rowsWithCause({ suites }: CampaignResult) {
  return suites.flatMap(({ violations }) => violations).filter(({ cause }) => cause !== undefined);
}
