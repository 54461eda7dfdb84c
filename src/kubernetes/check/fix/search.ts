import type { KubeObject, Node } from "../../../../models/machinery/kinds/index.ts";
import { displayName, displayNameOf, type ObjectName } from "../../cluster/driver/names.ts";
import { SERVING_KINDS } from "../../cluster/driver/workloads.ts";
import type { Manifests } from "../../cluster/manifests/index.ts";
import { type Expectation, includesIncident } from "../expectations.ts";
import { type ModelledState, subjectsToMeasure } from "../experiment.ts";
import type { ExperimentsTask } from "../experiment-tasks.ts";
import { type Incident, targetsOf } from "../incidents.ts";
import { applyManifests, type Check, runWorstCase } from "../index.ts";
import { objectsIn } from "../input/types.ts";
import type { IncidentResult } from "../result.ts";
import { runningIn, type SteadyState } from "../steady-state.ts";
import { subjectName } from "../worst.ts";
import { addressesShortfall, candidateChanges, type ManifestChange, mergeChanges } from "./changes.ts";
import {
  causedBy,
  findShortfalls,
  isCutShort,
  observedFigure,
  type Shortfall,
  shortfallSeconds,
  startupAsIncident,
  toleranceOf,
  worstFigure,
} from "./needs.ts";
import { applyChanges } from "./patches.ts";
import { type FixTarget, type ServedWorkload, servedWorkloads, whyNoMorePods } from "./unit.ts";

/** The result of the search for a fix, for one workload. */
export interface FixOutcome {
  readonly unit: FixTarget;
  /** The changes that the workload needs. Empty if none of the changes that were tried helps. */
  readonly changes: readonly ManifestChange[];
  /**
   * The problems (shortfalls) that remain even with the changes, such as an outage that is still too long or a drain
   * that is still blocked.
   */
  readonly left: readonly Shortfall[];
}

export interface FixSearchResult {
  readonly outcomes: readonly FixOutcome[];
  /** The results of the same incidents with all changes applied, for the targets that affect a changed workload. */
  readonly incidents: readonly IncidentResult[];
  /** Whether the time limit was reached before the search had tried removing each change. */
  readonly wasCut: boolean;
}

export interface FixSearchInput extends Check {
  /**
   * The changes that the report advises, by the display name of the workload. Without expectations, the fix includes
   * them all. With expectations, it has only what they require.
   */
  readonly advised?: ReadonlyMap<string, readonly ManifestChange[]>;
  /**
   * Runs all incidents against the given manifests, starting from their fault-free steady state. The search uses this
   * to verify a fix.
   */
  readonly tryAll: (
    calm: ModelledState,
    changed: Pick<ExperimentsTask, "manifests" | "measured" | "nodes">,
  ) => Promise<readonly IncidentResult[]>;
  readonly isTimeUp: () => boolean;
}

/**
 * The changes selected for each workload. All workloads are tried together, because one workload's changes hardly
 * affect another.
 */
type Selection = ReadonlyMap<FixTarget, readonly ManifestChange[]>;

/**
 * Searches for the smallest set of manifest changes that removes the shortfalls, such as downtime and blocked drains.
 * Starts with all changes that could help, and removes them one at a time as long as no measurement gets worse.
 */
export async function searchForFix(given: FixSearchInput): Promise<FixSearchResult> {
  const experiments = new FixExperiments(given);
  const objects = objectsIn(given.manifests);
  const results = [startupAsIncident(given.calm), ...given.results];
  const advisedFor = ({ object }: ServedWorkload) =>
    (given.expectations.length === 0 ? given.advised?.get(displayNameOf(object)) : undefined) ?? [];
  const units: readonly FixTarget[] = servedWorkloads(objects, given.manifests.statements)
    .map((unit) => ({
      ...unit,
      needs: shortfallsOf(unit, results, given.expectations).filter((need) => experiments.isForSearch(need)),
    }))
    .filter((unit) => unit.needs.length > 0 || advisedFor(unit).length > 0);
  let selection: Selection = new Map(units.map((unit) => [unit, candidateChanges(unit, objects, false)]));
  let levels = experiments.levelsWith(selection);
  const others = new Map(
    units
      .filter((unit) => whyNoMorePods(unit) === "" && unit.needs.some((need, i) => levels.get(unit)![i]! > need.aim))
      .map((unit) => [unit, otherChangesFor(unit, levels.get(unit)!, objects)]),
  );
  if (others.size > 0 && !given.isTimeUp()) {
    const reached = experiments.levelsWith(others);
    const isBetter = (unit: FixTarget) =>
      lossAt(unit, reached.get(unit)!) < HELPFUL_SHARE * lossAt(unit, levels.get(unit)!);
    const better = [...others].filter(([unit]) => isBetter(unit));
    selection = new Map([...selection, ...better]);
    levels = new Map([...levels, ...better.map(([unit]) => [unit, reached.get(unit)!] as const)]);
  }
  // A change has to improve on the failures that were seen, not on those that an unfinished run might have had.
  const before = new Map(units.map((unit) => [unit, unit.needs.map((need) => observedFigure(need, results))]));
  // Drop the changes for workloads that they barely improve.
  selection = new Map(
    [...selection].filter(
      ([unit]) => lossAt(unit, levels.get(unit)!) < HELPFUL_SHARE * lossAt(unit, before.get(unit)!),
    ),
  );
  const smallest = experiments.smallest(selection, levels);
  const wasCut = given.isTimeUp();
  const withAdvised = (some: Selection): Selection =>
    new Map(units.map((unit) => [unit, mergeChanges(some.get(unit) ?? [], advisedFor(unit))]));
  const { incidents, outcomes } = await experiments.proven(withAdvised(smallest), withAdvised(selection), levels);
  return {
    incidents,
    wasCut,
    outcomes: units.map(
      (unit) => outcomes.get(unit) ?? { unit, changes: [], left: shortfallsOf(unit, results, given.expectations) },
    ),
  };
}

/**
 * Returns the changes for a second attempt at a workload: stronger ones or, if its pods did not all come up, ones that
 * add no pods.
 *
 * @param levels the result of the first attempt for each problem of the workload, such as its seconds of downtime
 */
function otherChangesFor(
  unit: FixTarget,
  levels: readonly number[],
  objects: readonly KubeObject[],
): readonly ManifestChange[] {
  return levels.includes(NOT_UP)
    ? candidateChanges(unit, objects, false).filter(
        ({ kind }) => kind !== "replicas" && (unit.wanted > 1 || !FOR_SEVERAL_PODS.includes(kind)),
      )
    : candidateChanges(unit, objects, true);
}

const FOR_SEVERAL_PODS: readonly ManifestChange["kind"][] = ["preStop", "spread"];

/**
 * Returns the problems to fix (shortfalls), such as downtime and blocked drains, to which a workload contributes: those
 * of its own services and PodDisruptionBudget, and those of the services that depend on it.
 */
function shortfallsOf(
  { object, subjects }: ServedWorkload,
  results: readonly IncidentResult[],
  expectations: readonly Expectation[],
): readonly Shortfall[] {
  const workload = displayNameOf(object);
  const own = results.map((result) => causedBy(workload, result));
  const clients = own.flatMap(({ services }) =>
    services.filter((one) => (one.causedBy ?? []).length > 0).map(subjectName),
  );
  return findShortfalls(own, expectations)
    .filter(({ subject }) => subjects.includes(subject) || clients.includes(subject))
    .map((need) => ({ ...need, workload }));
}

/** A change helps if it brings a figure below this share of its value. */
export const HELPFUL_SHARE = 0.8;
/**
 * A worst-possible value that the search for a fix records in place of each measurement, such as the outage, if a
 * workload's pods do not all come up with the proposed changes.
 */
const NOT_UP = Number.MAX_VALUE;

function lossAt({ needs }: FixTarget, levels: readonly number[]): number {
  return needs.reduce((sum, need, i) => sum + shortfallSeconds(need, levels[i]!), 0);
}

/**
 * The order in which the search runs incidents. Short incidents come first, because most necessary changes already
 * prove necessary in them.
 */
const BY_LENGTH = ["pod-killed", "node-drained", "rollout", "rollout-broken", "node-restarted", "nodes-upgraded"];

/** Returns the nodes for changed manifests: the same each time, however large the changes would have the cluster. */
function nodesOf({ nodes, calm }: Check): readonly Node[] {
  return nodes.length > 0 ? nodes : calm.trial.nodes;
}

/** Applies changes to a copy of the manifests, and brings that copy to its steady state. */
export function startChanged(given: Check, changes: readonly ManifestChange[]) {
  const manifests = applyChanges(given.manifests, changes);
  return { manifests, calm: applyManifests(manifests, nodesOf(given)) };
}

class FixExperiments {
  readonly #given: FixSearchInput;
  /** The incidents that the search runs, the shortest first. */
  readonly #incidents: readonly Incident[];
  /**
   * The name of the incident that the search skips, and that runs only in the final verification. Empty if there is
   * none.
   */
  readonly #later: string;

  constructor(given: FixSearchInput) {
    this.#given = given;
    // A node that is cut off is lost at first, so the proof is soon enough for it.
    this.#later = given.incidents.some(({ name }) => name === "node-lost") ? "node-cut-off" : "";
    const rank = ({ name }: Incident) => (BY_LENGTH.includes(name) ? BY_LENGTH.indexOf(name) : BY_LENGTH.length);
    this.#incidents = given.incidents
      .filter(({ name }) => name !== this.#later)
      .toSorted((one, other) => rank(one) - rank(other));
  }

  isForSearch({ incident }: Shortfall): boolean {
    return incident !== this.#later;
  }

  /**
   * Applies the selected manifest changes and reruns the incidents. Returns, for each workload, the measured value of
   * each problem that it should fix, such as seconds of outage. The value is {@link NOT_UP} if the workload does not
   * come up.
   */
  levelsWith(selection: Selection): ReadonlyMap<FixTarget, readonly number[]> {
    const { calm, manifests } = this.#start(selection);
    const measured = this.#incidents.flatMap((incident) => {
      const touched = [...selection.keys()].filter(({ needs }) =>
        needs.some((need) => need.incident === incident.name),
      );
      return touched.length === 0 ? [] : [...this.#experiments(calm, manifests, touched, incident)];
    });
    const results = [startupAsIncident(calm), ...measured];
    return new Map(
      [...selection.keys()].map((unit) => [
        unit,
        unit.needs.map((need) => (isRunning(calm, unit) ? worstFigure(need, results) : NOT_UP)),
      ]),
    );
  }

  /**
   * Minimizes a selection by removing one change after another, and keeping only those without which a figure gets
   * worse.
   */
  smallest(selection: Selection, levels: ReadonlyMap<FixTarget, readonly number[]>): Selection {
    let kept = selection;
    const rounds = Math.max(0, ...[...selection.values()].map((changes) => changes.length));
    for (let round = 0; round < rounds && !this.#given.isTimeUp(); round++) {
      const tried = new Map<FixTarget, ManifestChange>();
      for (const [unit, changes] of selection) {
        const change = changes[round];
        if (change !== undefined && !isSurelyNeeded(unit, change, kept.get(unit)!)) tried.set(unit, change);
      }
      if (tried.size === 0) continue;
      const without = new Map(
        [...kept].map(([unit, changes]) => [unit, changes.filter((one) => one !== tried.get(unit))]),
      );
      const missed = this.#worseWithout(without, tried, levels);
      kept = new Map([...kept].map(([unit, changes]) => [unit, missed.has(unit) ? changes : without.get(unit)!]));
    }
    return kept;
  }

  /**
   * Tests whether each workload needs the manifest change that `tried` names for it. Reruns incidents with `selection`,
   * which lacks those changes, and returns the workloads whose measurements become worse than in `levels`.
   */
  #worseWithout(
    selection: Selection,
    tried: ReadonlyMap<FixTarget, ManifestChange>,
    levels: ReadonlyMap<FixTarget, readonly number[]>,
  ): ReadonlySet<FixTarget> {
    const { calm, manifests } = this.#start(selection);
    const start = startupAsIncident(calm);
    const startsWorse = (unit: FixTarget) =>
      unit.needs.some((need) => need.incident === start.incident && worstFigure(need, [start]) > need.aim);
    const missed = new Set([...tried.keys()].filter((unit) => !isRunning(calm, unit) || startsWorse(unit)));
    for (const incident of this.#incidents) {
      const needs = (unit: FixTarget) =>
        unit.needs.filter((need) => need.incident === incident.name && addressesShortfall(tried.get(unit)!, need));
      const open = () => [...tried.keys()].filter((unit) => !missed.has(unit) && needs(unit).length > 0);
      if (open().length === 0) continue;
      for (const result of this.#experiments(calm, manifests, open(), incident)) {
        for (const unit of open())
          if (needs(unit).some((need) => isWorse(need, worstFigure(need, [result]), levels.get(unit)!, unit)))
            missed.add(unit);
        if (open().length === 0) break;
        // If time is up, keep the changes, because they have not been shown to be unnecessary.
        if (this.#given.isTimeUp()) return new Set(tried.keys());
      }
    }
    return missed;
  }

  /**
   * Verifies the minimized changes by running all incidents. A workload for which they turn out not to be enough gets
   * its removed changes back.
   */
  async proven(smallest: Selection, selection: Selection, levels: ReadonlyMap<FixTarget, readonly number[]>) {
    const units = [...smallest.keys()].filter((unit) => smallest.get(unit)!.length > 0);
    // The services of a changed workload still fail with what they depend on.
    const served = new Set(units.flatMap(({ subjects }) => subjects));
    const causes = this.#given.results.flatMap((result) =>
      onlyAbout(served, result).services.flatMap((one) => one.causedBy ?? []),
    );
    const run = async (changes: Selection) => {
      const { calm, manifests } = this.#start(changes);
      const measured = { objects: objectsOf(manifests, units, causes) };
      const results = await this.#given.tryAll(calm, { manifests, measured, nodes: nodesOf(this.#given) });
      return [startupAsIncident(calm), ...results];
    };
    let incidents = units.length === 0 ? [] : await run(smallest);
    const isMissing = (unit: FixTarget) =>
      unit.needs.some((need) => isWorse(need, worstFigure(need, incidents), levels.get(unit)!, unit));
    const short = units.filter((unit) => smallest.get(unit)!.length < selection.get(unit)!.length && isMissing(unit));
    const last = new Map([...smallest].map(([unit, few]) => [unit, short.includes(unit) ? selection.get(unit)! : few]));
    if (short.length > 0) incidents = await run(last);
    const { expectations, results } = this.#given;
    // Changes that block a drain or a rollout for the first time are worse than none.
    const blocks = (unit: FixTarget, all: readonly IncidentResult[]) =>
      shortfallsOf(unit, all, []).flatMap(({ figure, incident }) => (figure === "blocked" ? incident : []));
    const harmless = units.filter((unit) =>
      blocks(unit, incidents.slice(1)).every((name) => blocks(unit, results).includes(name)),
    );
    // A run that was cut short does not show that the earlier shortfalls are gone.
    const standing = [...incidents, ...results.filter(({ incident }) => isCutShort(incident, incidents))];
    const outcomes = harmless.map((unit): [FixTarget, FixOutcome] => {
      return [unit, { unit, changes: last.get(unit)!, left: shortfallsOf(unit, standing, expectations) }];
    });
    const subjects = new Set(harmless.flatMap((unit) => unit.subjects));
    return { incidents: incidents.slice(1).map((one) => onlyAbout(subjects, one)), outcomes: new Map(outcomes) };
  }

  #start(selection: Selection) {
    this.#given.tell("--fix", "starting the changed manifests");
    return startChanged(this.#given, [...selection.values()].flat());
  }

  /**
   * Runs one incident on every target that affects the given workloads. The timing of node heartbeats is varied only in
   * the final verification.
   */
  *#experiments(
    calm: ModelledState,
    manifests: Manifests,
    units: readonly FixTarget[],
    incident: Incident,
  ): Generator<IncidentResult> {
    const watched = subjectsToMeasure(calm, { objects: objectsOf(manifests, units) });
    for (const target of targetsOf(incident, calm.trial, watched.workloads)) {
      this.#given.tell(`--fix: ${incident.name}`, target.name);
      yield runWorstCase(calm.trial, incident, target, watched, { phasesMs: [0] });
    }
  }
}

/**
 * Returns the manifests' objects for a trial of a fix, keeping only the workloads being fixed (`units`) and those in
 * `others`. Services and other objects that are not workloads are kept, because they are measured.
 */
function objectsOf(
  { objects }: Manifests,
  units: readonly FixTarget[],
  others: readonly ObjectName[] = [],
): Manifests["objects"] {
  const names = new Set([...units.map(({ object }) => displayNameOf(object)), ...others.map(displayName)]);
  return objects.filter(({ object }) => !SERVING_KINDS.includes(object.kind) || names.has(displayNameOf(object)));
}

/**
 * Returns whether a change is known to be needed without testing it. For example, a single pod answers nothing while
 * its node has no power. If it showed no downtime in a drain, that would only be because its replacement started within
 * the pause before SIGTERM, which is not guaranteed.
 */
function isSurelyNeeded(
  { wanted, needs }: FixTarget,
  { kind }: ManifestChange,
  kept: readonly ManifestChange[],
): boolean {
  // Added pods need a spread rule. The scheduler may have put them on different nodes in this run, but that is not
  // guaranteed.
  if (kind === "spread") return kept.some((change) => change.kind === "replicas");
  const isFatal = ({ figure, incident, aim }: Shortfall) =>
    figure !== "blocked" && aim === 0 && includesIncident(TAKING_THE_POD, incident);
  return kind === "replicas" && wanted === 1 && needs.some(isFatal);
}

const TAKING_THE_POD: readonly string[] = [
  "node-lost",
  "node-restarted",
  "zone-lost",
  "node-drained",
  "nodes-upgraded",
  "pod-killed",
];

/**
 * Returns a result with only the services in `subjects`. The other services were not tested on all their targets, so
 * their figures would be too optimistic.
 */
function onlyAbout(subjects: ReadonlySet<string>, result: IncidentResult): IncidentResult {
  return { ...result, services: result.services.filter((service) => subjects.has(subjectName(service))) };
}

function isWorse(need: Shortfall, value: number, levels: readonly number[], { needs }: FixTarget): boolean {
  const level = levels[needs.indexOf(need)]!;
  return value > (level <= need.aim ? need.aim : level + toleranceOf(need, level));
}

function isRunning({ loaded }: SteadyState, { object }: FixTarget): boolean {
  return runningIn(loaded).has(displayNameOf(object));
}
