import { join } from "node:path";
import { writeWhole } from "../../loader/writing.ts";
import { componentOf, fixOf, type Given, search } from "../../tools/outages/fix/index.ts";
import type { Fix } from "../../tools/outages/index.ts";
import { tryAll } from "./experiments.ts";

/** The search ends after this time. Running all incidents with the result comes on top, and takes as long as the check itself. */
const SEARCH_MS = 5 * 60_000;

/** Looks for what keeps the services up, and writes it into a folder if there is one. */
export async function fixFor(
  given: Omit<Given, "isTimeUp" | "tryAll">,
  { patches: folder, workers }: { readonly patches?: string; readonly workers?: number },
): Promise<Fix> {
  const { incidents, tell } = given;
  const end = Date.now() + SEARCH_MS;
  const found = await search({
    ...given,
    tryAll: (calm, manifests, nodes) =>
      tryAll(calm, { manifests, nodes, incidents, isFilmed: false }, workers, (incident, target) =>
        tell(`--fix: ${incident}`, target),
      ),
    isTimeUp: () => Date.now() > end,
  });
  const fix = fixOf(found);
  if (folder !== undefined && fix.patches.length + fix.resources.length > 0)
    for (const [name, text] of Object.entries(componentOf(fix))) writeWhole(join(folder, name), text);
  return fix;
}
