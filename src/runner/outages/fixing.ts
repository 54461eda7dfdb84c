import { join } from "node:path";
import { writeAtomically } from "../../loader/writing.ts";
import { type FixSearchInput, kustomizeComponent, searchForFix, summarizeFix } from "../../tools/outages/fix/index.ts";
import type { Fix } from "../../tools/outages/index.ts";
import { runExperiments } from "./experiments.ts";

/** The search ends after this time. Running all incidents with the result comes on top, and takes as long as the check itself. */
const SEARCH_MS = 5 * 60_000;

/** Looks for what keeps the services up, and writes it into a folder if there is one. */
export async function findAndWriteFix(
  given: Omit<FixSearchInput, "isTimeUp" | "tryAll">,
  { patches: folder, workers }: { readonly patches?: string; readonly workers?: number },
): Promise<Fix> {
  const { incidents, tell } = given;
  const end = Date.now() + SEARCH_MS;
  const found = await searchForFix({
    ...given,
    tryAll: (calm, manifests, nodes) =>
      runExperiments(calm, { manifests, nodes, incidents, isFilmed: false }, workers, (incident, target) =>
        tell(`--fix: ${incident}`, target),
      ),
    isTimeUp: () => Date.now() > end,
  });
  const fix = summarizeFix(found);
  if (folder !== undefined && fix.patches.length + fix.resources.length > 0)
    for (const [name, text] of Object.entries(kustomizeComponent(fix))) writeAtomically(join(folder, name), text);
  return fix;
}
