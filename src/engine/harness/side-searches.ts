/** Decides which of a suite's component runs and small worlds a campaign has. */
import type { CampaignPlan } from "./campaign.ts";
import type { AnySuite, SideSearch } from "./suite.ts";

export type SidePlan = Pick<CampaignPlan, "seed" | "profile" | "focus" | "given" | "stored" | "skipsSmallWorlds">;

/** The fields of a suite that hold side searches, and the words with which a remark says that one is missing. */
const MISSING = {
  componentRuns: "no component runs were made",
  smallWorlds: "no small worlds were explored",
} as const;

type Kind = keyof typeof MISSING;

const KINDS = Object.keys(MISSING) as Kind[];

/** Takes the place of `SideSearch.of` in a suite that cannot apply known findings. */
const IN_TEST = { arbitrary: null, system: null };

/** Returns the settings of a side search, unless the suite has none or the campaign leaves it out. */
export function sideSearchIn<K extends Kind>(suite: AnySuite, plan: SidePlan, kind: K): AnySuite[K] | undefined {
  return whyLeftOut(suite, plan, kind) === null ? suite[kind] : undefined;
}

/** Returns the remarks that name the side searches which a campaign leaves out, or undefined if there are none. */
export function remarksOnSideSearches(suite: AnySuite, plan: SidePlan): Record<string, number> | undefined {
  const remarks = KINDS.flatMap((kind) => {
    const why = whyLeftOut(suite, plan, kind);
    return why === null ? [] : [[`${MISSING[kind]}, because ${why}`, 1]];
  });
  return remarks.length === 0 ? undefined : Object.fromEntries(remarks);
}

function whyLeftOut(suite: AnySuite, plan: SidePlan, kind: Kind): string | null {
  const search = suite[kind];
  if (search === undefined) return null;
  if (search.of === IN_TEST) return "only seatrial run makes such searches";
  if (!isOriginal(suite, search)) return "the suite has a generator or processes of its own";
  if ((plan.focus ?? plan.stored ?? plan.given) !== undefined) return "the campaign prescribes parts of its scenarios";
  return kind === "smallWorlds" && plan.skipsSmallWorlds === true ? "this command does not explore them" : null;
}

function isOriginal({ arbitrary, system }: AnySuite, { of }: SideSearch): boolean {
  return of.arbitrary === arbitrary && of.system === system;
}

/** Returns the side searches for a copy of a suite whose `arbitrary` and `system` only wrap the suite's own. */
export function keepingSideSearches(suite: AnySuite, of: SideSearch["of"]): Pick<AnySuite, Kind> {
  const kept = KINDS.filter((kind) => suite[kind] !== undefined && isOriginal(suite, suite[kind]));
  return Object.fromEntries(kept.map((kind) => [kind, { ...suite[kind], of }]));
}

/** Returns a copy of a suite for a campaign that cannot apply known findings. Side searches would soon meet one. */
export function withoutSideSearches(suite: AnySuite): AnySuite {
  const searches = keepingSideSearches(suite, IN_TEST);
  return Object.keys(searches).length === 0 ? suite : { ...suite, ...searches };
}
