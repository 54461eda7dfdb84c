/** The CPU time that a default campaign needs to find bugs of reconcilers, compared with a campaign of one run. */

import { PROJECT_ROOT } from "../../src/runner/files/project.ts";
import { type Figure, median } from "../figures.ts";
import { RECONCILER_BUGS } from "../protocols/catalogue.ts";
import { SEEDS, trial } from "../protocols/measure.ts";

export function reconcilerBugs(): readonly Figure[] {
  // The first command also fills the caches.
  trial(PROJECT_ROOT, "volume", "1", ["--runs", "1"]);
  const subjects = new Set(RECONCILER_BUGS.map((id) => id.split("/")[0]));
  const ofOneRun = new Map(
    [...subjects].map((name) => [name, trial(PROJECT_ROOT, name, "1", ["--runs", "1"]).usedSeconds]),
  );
  const trials = RECONCILER_BUGS.flatMap((id) =>
    SEEDS.map((seed) => {
      const { seconds, found } = trial(PROJECT_ROOT, id, seed);
      const factor = seconds / ofOneRun.get(id.split("/")[0])!;
      console.error(`${id} seed ${seed}`.padEnd(40), `${seconds.toFixed(1)} s`, factor.toFixed(2), found ?? "missed");
      return { found, factor };
    }),
  );
  const value = median(trials.map(({ factor }) => factor));
  const note = `median; ${trials.filter(({ found }) => found).length} of ${trials.length} found`;
  return [{ name: "reconcilers", value, unit: "times a campaign of one run", note }];
}
