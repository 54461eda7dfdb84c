/** Says which controllers or scheduler the story of a violation may blame. */
import type { ClusterProperty } from "../../../../properties/cluster/cluster-property.ts";
import { CONTROLLER_NAMES, type ComponentName } from "../../../../properties/cluster/components.ts";
import type { Suspects } from "../../../engine/narration/narrator.ts";

/** The components whose models mark their decisions, with `workOn`. */
const DECIDERS: readonly ComponentName[] = ["scheduler", ...CONTROLLER_NAMES];

/** The folders in which every property of a whole cluster is about controllers or the scheduler. */
const OF_DECIDERS = /^(workloads|scheduler)\//;

/** @param real the components that real programs have replaced */
export function suspectsOf(
  { id, components, judges }: Pick<ClusterProperty, "id" | "components" | "judges">,
  real: readonly string[],
): Suspects {
  const declared = components === undefined || components === "cluster" ? judges : components;
  const named: readonly ComponentName[] | undefined = declared?.map((name) =>
    name === "first-decisions" ? "scheduler" : name,
  );
  const all = DECIDERS.filter((name) => named?.includes(name) ?? true);
  const workers = all.filter((name) => !real.includes(name));
  return { workers, areJudged: named !== undefined || OF_DECIDERS.test(id), hasHidden: workers.length < all.length };
}
