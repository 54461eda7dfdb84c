/** The small worlds of the control plane: each controller with lagging caches, a few objects, a user and faults. */
import { exploreTransitions, repeatSteps } from "../../../engine/explorer/transition-system.ts";
import type { SmallWorld } from "../../../engine/harness/suite/small-worlds.ts";
import type { ClusterScenario } from "../../cluster/scenario/scenario.ts";
import type { ClusterSuite } from "../shared/suite-base.ts";
import { imitations } from "./imitation.ts";
import type { WorldSearch, WorldSpec } from "./types.ts";
import { LAG, World } from "./world.ts";

/** A run takes about as long as a search of 6,000 states. A campaign spends an eighth of that on small worlds. */
const STATES_PER_RUN = 700;

/** Loading the fix of a known finding takes about as long as a search of this many states. */
const FINDING_STATES = 1000;

const LIMIT = "as far as the stored objects decide them";

/** Returns a suite that also explores these worlds, the cheapest search first. */
export function withSmallWorlds(suite: ClusterSuite, specs: readonly WorldSpec[]): ClusterSuite {
  const searches = specs.flatMap((spec) => spec.searches.map((search) => ({ spec, search })));
  const worlds = searches
    .sort((a, b) => costOf(a.search) - costOf(b.search))
    .map(({ spec, search }) => smallWorldOf(suite, spec, search));
  const of = { arbitrary: suite.arbitrary, system: suite.system };
  const scope = { subject: "reconciliation", suiteProperties: suite.properties, limit: LIMIT };
  return { ...suite, smallWorlds: { of, ...scope, worlds, statesPerRun: STATES_PER_RUN } };
}

function costOf({ size, findings = [] }: WorldSearch): number {
  return size + FINDING_STATES * findings.length;
}

function smallWorldOf(
  suite: ClusterSuite,
  given: WorldSpec,
  { disturbances, size, findings = [], ...own }: WorldSearch,
): SmallWorld<ClusterScenario> {
  const spec = { ...given, ...own };
  const { properties = [], related = [], editsMax = 1, lag = LAG, faults } = spec;
  const create = () => new World(spec, suite.properties);
  // A world remembers every answer of its API, so the one of a search is not kept.
  let kept: World | undefined;
  const world = () => (kept ??= create());
  return {
    name: spec.name,
    bounds: {
      disturbances,
      edits: Math.min(spec.edits.length === 0 ? 0 : editsMax, disturbances),
      lag,
      ...(faults !== undefined && { faults: faults.join("+") || "none" }),
    },
    properties,
    related,
    findings,
    size,
    search(explore) {
      const searched = create();
      const { explored, paths } = exploreTransitions(searched, disturbances, explore);
      const counterexamples = paths.map((path) => ({ ...path, scenarios: () => imitations(world(), path.steps) }));
      return { explored: { ...explored, rules: searched.rules }, counterexamples };
    },
    repeat: (steps) => repeatSteps(world(), steps),
  };
}
