import { type CampaignPlan, RUNS_UNBOUNDED, scenarioOf } from "../../engine/harness/campaign/campaign.ts";
import type { AnySuite } from "../../engine/harness/suite/suite.ts";
import { valueAt } from "../files/document.ts";
import { UsageError } from "../files/usage-error.ts";
import { loadSuites } from "../loader/suites.ts";
import { outsidePromiseJobs } from "../scenarios/outside-promises.ts";
import { profileOf } from "../scenarios/plan.ts";
import { validateScenario } from "../scenarios/scenarios.ts";
import { bugNamed, type CataloguedBug, isSeededIn, loadCatalogue, patchedBug } from "./catalogue.ts";

export interface PlanningOptions {
  readonly suites?: readonly string[];
  readonly runs?: number;
  readonly seed: number;
  readonly profile: string;
  /**
   * Whether to use the search hints in each seeded bug's file. If false, its fixed scenario fields (`focus`), its list
   * of `properties` and its `profile` are ignored.
   */
  readonly hints?: boolean;
}

export type BugSearch = ReturnType<typeof planSearch>;

/**
 * Plans the searches for the bugs with these ids, or for all bugs if `ids` is empty. All are planned first, so that an
 * edit that does not apply is reported at once.
 */
export async function planSearches(ids: readonly string[], options: PlanningOptions): Promise<readonly BugSearch[]> {
  const catalogue = loadCatalogue();
  const picked = ids.length === 0 ? catalogue : [...new Set(ids.map((id) => bugNamed(catalogue, id)))];
  if (picked.length === 0) throw new UsageError("there are no seeded bugs in scenarios/bugs");
  const suites = await loadSuites(options.suites ?? [], [...new Set(picked.map(({ bug }) => bug.suite))]);
  const isDisplaced = (entry: CataloguedBug) =>
    suites.some((suite) => suite.name === entry.bug.suite && !isSeededIn(entry, suite));
  const displaced = ids.length === 0 ? undefined : picked.find(isDisplaced)?.bug;
  if (displaced !== undefined)
    throw new UsageError(`${displaced.id} is a bug of the built-in suite ${displaced.suite}, which yours replaces`);
  const usable = picked.filter((entry) => !isDisplaced(entry));
  const entries = options.hints === false ? usable.map(withoutHints) : usable;
  return outsidePromiseJobs(suites, () => entries.map((entry) => planSearch(entry, suites, options)));
}

function withoutHints(entry: CataloguedBug): CataloguedBug {
  const { focus: _focus, properties: _properties, profile: _profile, ...bug } = entry.bug;
  return { ...entry, bug };
}

function planSearch(entry: CataloguedBug, suites: readonly AnySuite[], options: PlanningOptions) {
  const { bug, document } = entry;
  const suite =
    suites.find(({ name }) => name === bug.suite) ??
    document.reject([{ path: ["suite"], message: `expected one of ${suites.map(({ name }) => name).join(", ")}` }]);
  if (bug.profile !== undefined && !Object.hasOwn(suite.profiles, bug.profile))
    document.reject([{ path: ["profile"], message: `expected one of ${Object.keys(suite.profiles).join(", ")}` }]);
  const plan: CampaignPlan = {
    suite: suite.name,
    profile: profileOf(suite, bug.profile ?? options.profile),
    seed: options.seed,
    runs: options.runs ?? RUNS_UNBOUNDED,
    shard: { index: 0, of: 1 },
    ...(bug.focus === undefined ? {} : { focus: bug.focus }),
  };
  const checked = validateScenario(suite, scenarioOf(suite, plan, 0));
  // A generated fault may name a node that the focus has removed. The fault then finds no target, which is not an error
  // in the bug's file.
  const errors = checked.kind === "flawed" ? checked.errors.filter(({ path }) => !isGenerated(path, bug.focus)) : [];
  if (errors.length > 0) document.reject(errors, ["focus"]);
  for (const [i, id] of (bug.properties ?? []).entries())
    if (!suite.properties.some((property) => property.id === id))
      document.reject([{ path: ["properties", i], message: `expected a property of suite ${suite.name}, not ${id}` }]);
  return { bug, suite, plan, patched: patchedBug(entry) };
}

/**
 * Returns whether a path into a scenario points at generated content, rather than at content that a seeded bug fixes in
 * its `focus`. If the bug has a focus, only the items of lists that the focus does not set count as generated.
 */
function isGenerated(path: readonly PropertyKey[], focus: unknown): boolean {
  if (focus === undefined) return true;
  const list = path.findIndex((key) => typeof key === "number");
  return list >= 0 && valueAt(focus, path.slice(0, list).map(String)) === undefined;
}
