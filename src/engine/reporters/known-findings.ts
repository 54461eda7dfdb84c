import { describeAffected } from "../harness/edits/known-findings.ts";
import type { CampaignResult, KnownFindingRow } from "../harness/results/result.ts";
import { findingCountsByNoun } from "../harness/results/search-results.ts";
import { pluralize } from "../narration/numbers.ts";
import { joinNames } from "../narration/text.ts";

/** The name by which people look for a finding: its upstream issue, such as etcd#12345, or else its id. */
export function nameOfFinding({ id, reference }: Pick<KnownFindingRow, "id" | "reference">): string {
  return /^[\w./-]+#\d+/.exec(reference)?.[0] ?? id;
}

/** Where a finding was seen: `3 runs`, `1 run and 2 files`. */
export function describeOccurrences(
  row: Parameters<typeof findingCountsByNoun>[0] & Pick<KnownFindingRow, "files">,
): string {
  const counts = { ...findingCountsByNoun(row), file: row.files };
  const parts = Object.entries(counts).flatMap(([noun, count]) => (count > 0 ? [pluralize(count, noun)] : []));
  return parts.length === 0 ? "" : joinNames(parts);
}

/** Describes a known finding on one line: `etcd#12345, 3 runs: A member votes twice (etcd 3.5 to 3.6.9)`. */
export function describeFinding(finding: KnownFindingRow): string {
  return `${nameOfFinding(finding)}, ${describeOccurrences(finding)}: ${describeBug(finding)}`;
}

/** Returns the title of a known finding, with the reason of a recorded bug, or else the versions that have the bug. */
export function describeBug(finding: KnownFindingRow): string {
  return `${finding.title} (${finding.record === undefined ? describeAffected(finding) : finding.reference})`;
}

/**
 * Returns the sentence that says how a job can go on despite violations that the user has not caused, and cannot be
 * expected to fix. Returns null if no violation calls for it.
 */
export function describeRecording({ violations }: CampaignResult): string | null {
  if (violations.every(({ cause }) => cause === undefined)) return null;
  return "To let your job go on, add --known REASON to the replay command of each violation, and commit the record that it writes.";
}
