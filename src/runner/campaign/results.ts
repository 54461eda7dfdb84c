/** Reads and merges the result files that `run` has written. */
import { RESULT_FORMAT } from "../../engine/formats/result.ts";
import { SourceMismatchError } from "../../engine/harness/results/code-coverage.ts";
import { type CampaignResult, CampaignResultSchema } from "../../engine/harness/results/result.ts";
import { mergeShards } from "../../engine/harness/verdict/shards.ts";
import { joinNames, printable } from "../../engine/narration/text.ts";
import { readDocumentAs } from "../files/document.ts";
import { UsageError } from "../files/usage-error.ts";

export function readResult(path: string): CampaignResult {
  return readDocumentAs(path, "a result").migrated(RESULT_FORMAT).decode(CampaignResultSchema);
}

/** Whether a campaign has measured lines and branches. */
export function hasCodeCoverage({ suites }: CampaignResult): boolean {
  return suites.some(({ code }) => code !== undefined);
}

/** Merges the results of a campaign's shards. Throws UsageError if the files do not belong to the same campaign. */
export function mergeResults(
  parts: readonly { readonly file: string; readonly result: CampaignResult }[],
): CampaignResult {
  const seen = new Map<number, string>();
  const expected = new Map<string, { readonly file: string; readonly value: string }>();
  const systems = new Map<string, { readonly file: string; readonly fingerprint: string }>();
  for (const { file, result } of parts) {
    const { index, of } = result.shard;
    if (of === 1 || result.suites.some(({ runHashes }) => runHashes === undefined))
      throw new UsageError(`${file}: expected the result of a shard, as run --shard ${index + 1}/4 writes it`);
    for (const [name, value] of Object.entries(identityOf(result))) {
      const first = expected.getOrInsert(name, { file, value });
      if (value !== first.value)
        throw new UsageError(`${file}: expected ${name} ${first.value}, as in ${first.file}, not ${value}`);
    }
    const changed = changedSources(parts[0]!.result, result);
    if (changed.length > 0)
      throw new UsageError(
        `${file}: comes from other code than ${parts[0]!.file}: they differ in ${printable(joinNames(changed, 3))}. Run all shards with the same code`,
      );
    for (const { suite, fingerprint } of result.suites) {
      if (fingerprint === undefined) continue;
      const first = systems.getOrInsert(suite, { file, fingerprint });
      if (fingerprint !== first.fingerprint)
        throw new UsageError(
          `${file}: has tested another system than ${first.file}: the same runs of ${printable(suite)} differ, or the variables or files that it reads. Run all shards with the same environment variables and files, and try --self-check`,
        );
    }
    if (seen.has(index)) throw new UsageError(`${file}: has shard ${index + 1}, and so has ${seen.get(index)}`);
    seen.set(index, file);
  }
  try {
    return mergeShards(parts.map(({ result }) => result));
  } catch (error) {
    throw error instanceof SourceMismatchError ? new UsageError(error.message) : error;
  }
}

/** Names the parts of the code that differ between two results. */
function changedSources(
  { sources: one = {} }: CampaignResult,
  { sources: other = {} }: CampaignResult,
): readonly string[] {
  return Object.keys({ ...one, ...other }).filter((name) => one[name] !== other[name]);
}

/** Returns the settings that must be equal in all shards of a campaign. A shard that ended early has fewer of them. */
function identityOf(result: CampaignResult): Readonly<Record<string, string>> {
  const { seatrial, profile, seed, shard, suites, plannedSuites, schedule = "none", manifests = "none" } = result;
  const runs = suites.flatMap(({ suite, plannedRuns }) =>
    plannedRuns === undefined ? [] : [[`the runs of ${suite}`, String(plannedRuns ?? "unlimited")]],
  );
  const engines = suites.flatMap(({ suite, engines = {} }) =>
    Object.entries(engines).map(([host, engine]) => [`the engine of ${host} in ${suite}`, engine]),
  );
  const binaries = suites.flatMap(({ suite, binaries = {} }) =>
    Object.entries(binaries).map(([name, hash]) => [`the binary of ${name} in ${suite}`, hash]),
  );
  return {
    "the version": seatrial,
    profile,
    seed: String(seed),
    "the number of shards": String(shard.of),
    "the suites": (plannedSuites ?? suites.map(({ suite }) => suite)).join(", "),
    schedule,
    manifests,
    "--search": result.search ?? "none",
    "--component": result.component ?? "none",
    "--base": result.base?.commit ?? result.base?.name ?? "none",
    ...(suites.length > 0 && { "--coverage": hasCodeCoverage(result) ? "on" : "off" }),
    ...Object.fromEntries([...runs, ...engines, ...binaries]),
  };
}
