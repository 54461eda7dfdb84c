import type { CampaignPlan } from "../harness/campaign/campaign.ts";
import type { SideSearch } from "../harness/suite/search-hooks.ts";
import type { AnySuite } from "../harness/suite/suite.ts";
import type { Strategy } from "./strategy.ts";

/**
 * Returns the role of a search that builds its own scenarios. It is omitted if it would test something other than what
 * the user has asked for. `--schedule` concerns only timed runs, and so omits nothing.
 *
 * @param of the generator and the processes for which the search was written; undefined if the suite lacks the search
 */
export function sideRoleOf(
  of: SideSearch["of"] | undefined,
  { arbitrary, system }: AnySuite,
  { focus = {}, given }: Pick<CampaignPlan, "focus" | "given">,
): ReturnType<Strategy["roleIn"]> {
  if (of === undefined) return null;
  if (of.arbitrary !== arbitrary || of.system !== system)
    return { omitted: "the suite has a generator or processes of its own" };
  const isPrescribed = given !== undefined || Object.keys(focus).some((field) => field !== "schedule");
  return isPrescribed ? { omitted: "the campaign prescribes parts of its scenarios" } : "side";
}
