/** The runs with which a campaign begins: each fault at each of its points, after the start and after each single edit. */
import { fairSteps } from "./fair-run.ts";
import { type Path, type Point, pointsOfCache, pointsOfRequests } from "./fault-points.ts";
import { CACHE_FAULTS } from "./faults.ts";
import type { Move } from "./operations.ts";
import type { State } from "./state.ts";
import type { Caches } from "./survey.ts";
import type { ReconcilerFault } from "./types.ts";
import type { Steps } from "./world.ts";

const SETTLE: Move = { kind: "settle" };

/** The steps that follow some operations. */
interface Stage {
  readonly before: readonly Move[];
  readonly path: Path;
}

/** Returns a function for each run, which gives its operations. The kinds of fault take turns. */
export function singleFaultRuns(world: Steps, origin: State, caches: Caches): readonly (() => readonly Move[])[] {
  const { edits, faults } = world.setup;
  const start = pathFrom(world, origin);
  const ofEdits = [...edits.keys()].flatMap((name): Stage[] => {
    const edit = { kind: "edit", name } as const;
    const edited = world.disturb(start.states.at(-1)!, edit);
    return typeof edited === "string" ? [] : [{ before: [SETTLE, edit], path: pathFrom(world, edited.state) }];
  });
  const stages = [{ before: [], path: start }, ...ofEdits];
  const runsWith = (fault: ReconcilerFault) =>
    stages.flatMap(({ before, path }) =>
      pointsOf(path, fault, caches).map(({ at, move }) => () => {
        const steps = path.names.slice(0, at).map((name): Move => ({ kind: "step", name }));
        // A cache stays behind until the system is idle.
        return [...before, ...steps, move, SETTLE];
      }),
    );
  const inTurns = faults
    .flatMap((fault) => runsWith(fault).map((run, turn) => ({ run, turn })))
    .sort((a, b) => a.turn - b.turn);
  const withoutFaults = stages.map((stage) => () => stage.before);
  return [...withoutFaults, ...inTurns.map(({ run }) => run)];
}

function pathFrom(world: Steps, start: State): Path {
  const steps = [...fairSteps(world, start, true)];
  const states = [start, ...steps.map(({ transition }) => transition.state)];
  return { names: steps.map(({ action }) => action.name), states, isSettling: true };
}

function pointsOf(path: Path, fault: ReconcilerFault, caches: Caches): readonly Point[] {
  if (CACHE_FAULTS.includes(fault))
    return Object.entries(caches).flatMap(([reconciler, resources]) =>
      resources.flatMap((cache) => pointsOfCache(path, fault, { reconciler, cache }, false)),
    );
  // A write is listed several times, to give it more weight in random runs.
  return [...new Set(pointsOfRequests(path, fault))];
}
