/** The small worlds of the control plane: each controller with lagging caches, a few objects, a user and faults. */
import { exploreTransitions, repeatSteps } from "../../../engine/explorer/transition-system.ts";
import type { SmallWorld } from "../../../engine/harness/small-worlds.ts";
import type { ClusterScenario } from "../../cluster/scenario/scenario.ts";
import type { ClusterSuite } from "../shared/suite-base.ts";
import { imitations } from "./imitation.ts";
import type { WorldSearch, WorldSpec } from "./types.ts";
import { LAG, World } from "./world.ts";
import { WORLDS } from "./worlds/index.ts";

/** A run of a whole cluster takes about as long as four times as many states. */
const STATES_PER_RUN = 3000;

/** Returns a suite that also explores the controllers, the smallest world first. */
export function withSmallWorlds(suite: ClusterSuite): ClusterSuite {
  const searches = WORLDS.flatMap((spec) => spec.searches.map((search) => smallWorldOf(suite, spec, search)));
  const worlds = searches.sort((a, b) => a.size - b.size);
  const of = { arbitrary: suite.arbitrary, system: suite.system };
  return { ...suite, smallWorlds: { of, subject: "reconciliation", worlds, statesPerRun: STATES_PER_RUN } };
}

function smallWorldOf(
  suite: ClusterSuite,
  given: WorldSpec,
  { disturbances, size, ...own }: WorldSearch,
): SmallWorld<ClusterScenario> {
  const spec = { ...given, ...own };
  const { properties = [], related = [], editsMax = 1, lag = LAG, faults } = spec;
  const create = () => new World(spec, suite.properties);
  // A world remembers every answer of its API, so the one of a search is not kept.
  let kept: World | undefined;
  const world = () => (kept ??= create());
  return {
    name: spec.name,
    bounds: `disturbances=${disturbances},edits=${Math.min(editsMax, disturbances)},lag=${lag}${faults === undefined ? "" : `,faults=${faults.join("+") || "none"}`}`,
    properties,
    related,
    size,
    search(explore) {
      const { explored, paths } = exploreTransitions(create(), disturbances, explore);
      const counterexamples = paths.map((path) => ({ ...path, scenarios: () => imitations(world(), path.steps) }));
      return { explored, counterexamples };
    },
    repeat: (steps) => repeatSteps(world(), steps),
  };
}
