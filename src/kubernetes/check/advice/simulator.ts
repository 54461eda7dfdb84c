/** Simulates the advice of the report: applies it to a copy of the manifests, and repeats the experiment behind each risk. */

import { displayName, displayNameOf } from "../../cluster/driver/names.ts";
import { podsOf } from "../../cluster/driver/workloads.ts";
import { blockedIn, DRAINS, includesTarget, isOfNodes, START } from "../expectations.ts";
import { type ModelledState, subjectsToMeasure } from "../experiment.ts";
import { type ManifestChange, mergeChanges, possibleChanges } from "../fix/changes.ts";
import { startupAsIncident } from "../fix/needs.ts";
import { HELPFUL_SHARE, startChanged } from "../fix/search.ts";
import { type ServedWorkload, servedWorkloads } from "../fix/unit.ts";
import { type Incident, type IncidentTarget, targetsOf } from "../incidents.ts";
import { type Check, runWorstCase } from "../index.ts";
import { type CheckManifests, objectsIn } from "../input/types.ts";
import type { MeasuredSubjects } from "../meter.ts";
import { OF_ONE_NODE, packed } from "../placement.ts";
import { parseDisplayName, type RemedyOutcome, type RemedyTest } from "../report/draft.ts";
import {
  isTolerable,
  type Loss,
  largestFirst,
  lossesOf,
  ruleOf,
  secondsOf,
  serviceOf,
  shareOf,
} from "../report/losses.ts";
import { explain } from "../report/remedies.ts";
import type { AdviceEffect, IncidentResult } from "../result.ts";
import { release } from "../scripts/nodes.ts";
import type { Trial } from "../trial.ts";
import { subjectName, subjectOf } from "../worst.ts";

type Outcomes = ReadonlyMap<RemedyTest, RemedyOutcome>;

/** A cluster in its steady state, with what is measured in it. */
interface MeasuredCluster {
  readonly trial: Trial;
  readonly watched: MeasuredSubjects;
  readonly workloads: readonly ServedWorkload[];
}

export class AdviceSimulator {
  readonly #checked: Check;
  readonly #workloads: readonly ServedWorkload[];
  /** The changes that have helped in their tests, by the display name of the workload. */
  readonly helpfulChanges = new Map<string, readonly ManifestChange[]>();

  constructor(checked: Check, workloads: readonly ServedWorkload[]) {
    this.#checked = checked;
    this.#workloads = workloads;
  }

  /** Runs the tests, and returns their outcomes. A test is left out if no patch can carry out its advice. */
  simulate(tests: readonly RemedyTest[]): Outcomes {
    const changes = new Map(tests.map((test) => [test, this.#changesFor(test)]));
    const patchable = this.#reproducible(tests.filter((test) => changes.get(test)!.length > 0));
    const outcomes = new Map(this.#withChanges(patchable, changes));
    // The added pods of other workloads may have taken the room that a workload needs, so it gets a second attempt.
    const refuted = patchable.filter((test) => outcomes.get(test)?.effect?.obstacle !== undefined);
    for (const name of new Set(refuted.map(({ workload }) => workload).slice(0, RETRIES_MAX))) {
      const own = patchable.filter(({ workload }) => workload === name);
      if (own.length < patchable.length) for (const entry of this.#withChanges(own, changes)) outcomes.set(...entry);
    }
    const helpful = this.helpfulChanges;
    for (const test of patchable.filter((one) => outcomes.get(one)?.outcome === "helps"))
      helpful.set(test.workload, mergeChanges(helpful.get(test.workload) ?? [], changes.get(test)!));
    const releasing = tests.filter((test) => test.changes === "release-nodes");
    const { calm, manifests } = this.#checked;
    return releasing.length === 0
      ? outcomes
      : new Map([...outcomes, ...this.#rerun(releasing, measuredClusterOf(calm, manifests))]);
  }

  /**
   * Leaves out the tests that would pass without their advice. No experiment is behind `evicted`, so it is first tried
   * with the original manifests. Pods that must stay apart, for example, are never evicted by a single drain.
   */
  #reproducible(tests: readonly RemedyTest[]): readonly RemedyTest[] {
    const unproven = tests.filter(({ problem }) => problem.kind === "evicted");
    if (unproven.length === 0) return tests;
    const { calm, manifests } = this.#checked;
    const before = this.#rerunPacked(unproven, measuredClusterOf(calm, manifests), DRAINS);
    return tests.filter((test) => !unproven.includes(test) || before.get(test)?.effect?.failedShare === 1);
  }

  #changesFor({ workload, changes: kinds, incident, problem }: RemedyTest): readonly ManifestChange[] {
    const unit = this.#workloads.find(({ object }) => displayNameOf(object) === workload);
    if (unit === undefined || kinds === "release-nodes") return [];
    const objects = objectsIn(this.#checked.manifests);
    const needs =
      problem.kind === "blocked" ? [{ subject: problem.by, incident, figure: "blocked", aim: 0 } as const] : [];
    // A budget that blocks a drain has to fit the pods that there are.
    const podsMin = problem.kind === "blocked" ? 1 : 2;
    const possible = possibleChanges({ ...unit, needs }, objects, podsMin, problem.kind === "packed");
    return possible.some(({ kind }) => kind === kinds[0]) ? possible.filter(({ kind }) => kinds.includes(kind)) : [];
  }

  /**
   * Applies the changes of all tests together, and runs the tests. That is sound because each workload is judged only
   * by the failures of its own pods.
   */
  #withChanges(tests: readonly RemedyTest[], changes: ReadonlyMap<RemedyTest, readonly ManifestChange[]>): Outcomes {
    if (tests.length === 0) return new Map();
    this.#checked.tell("advice", "starting the changed manifests");
    const byWorkload = [...Map.groupBy(tests, ({ workload }) => workload).values()];
    const { calm, manifests } = startChanged(
      this.#checked,
      byWorkload.flatMap((own) => mergeChanges(...own.map((test) => changes.get(test)!))),
    );
    const idle = new Map(calm.loaded.filter(({ state }) => state !== "running").map((one) => [displayName(one), one]));
    const stopped = tests.flatMap((test): (readonly [RemedyTest, RemedyOutcome])[] => {
      const object = idle.get(test.workload);
      return object === undefined ? [] : [[test, obstructed(test.incident, `it is ${object.state}: ${object.reason}`)]];
    });
    const running = tests.filter(({ workload }) => !idle.has(workload));
    const cluster = measuredClusterOf(calm, manifests);
    const ofPlacement = running.filter(({ problem }) => problem.kind === "packed");
    const ofEviction = running.filter(({ problem }) => problem.kind === "evicted");
    const ofStart = running.filter(({ incident }) => incident === START);
    const others = running.filter((test) => ![ofPlacement, ofEviction, ofStart].some((some) => some.includes(test)));
    return new Map([
      ...stopped,
      ...ofStart.map((test) => [test, this.#judge(test, startupAsIncident(calm), cluster)] as const),
      ...this.#rerun(others, cluster),
      ...this.#rerunPacked(ofPlacement, cluster, OF_ONE_NODE),
      ...this.#rerunPacked(ofEviction, cluster, DRAINS),
    ]);
  }

  /** Repeats the incident of each test on the target that is worst for its workload. Tests share runs where they can. */
  #rerun(tests: readonly RemedyTest[], cluster: MeasuredCluster): Outcomes {
    const outcomes = new Map<RemedyTest, RemedyOutcome>();
    for (const [name, group] of Map.groupBy(tests, ({ incident }) => incident)) {
      const incident = this.#checked.incidents.find((one) => one.name === name)!;
      const targets = targetsOf(incident, cluster.trial, cluster.watched.workloads);
      const choices = new Map(group.map((test) => [test, worstTargets(test, targets, cluster.trial)]));
      for (let open = group.filter((test) => choices.get(test)!.length > 0); open.length > 0;) {
        const servedBy = (target: IncidentTarget) => open.filter((test) => choices.get(test)!.includes(target));
        const target = targets.toSorted((a, b) => servedBy(b).length - servedBy(a).length)[0]!;
        const repeated = open[0]!.changes === "release-nodes" ? withRelease(incident) : incident;
        this.#checked.tell(`advice: ${name}`, target.name);
        const result = runWorstCase(cluster.trial, repeated, target, cluster.watched);
        for (const test of servedBy(target)) outcomes.set(test, this.#judge(test, result, cluster));
        open = open.filter((test) => !outcomes.has(test));
      }
    }
    return outcomes;
  }

  /** Moves the pods of the workloads onto one node as far as their rules allow, and then runs one of `incidents`. */
  #rerunPacked(tests: readonly RemedyTest[], cluster: MeasuredCluster, incidents: readonly string[]): Outcomes {
    const incident = this.#checked.incidents.find(({ name }) => incidents.includes(name));
    const moved = cluster.watched.workloads.filter(({ name }) =>
      tests.some((one) => one.workload === displayName(name)),
    );
    if (incident === undefined || moved.length === 0) return new Map();
    const home = podsOf(cluster.trial, moved[0]!.name)[0]!.spec.nodeName!;
    const trial = packed(cluster.trial, moved, [home], cluster.watched.application);
    const named = tests.map((test) => ({ ...test, incident: incident.name }));
    const outcomes = this.#rerun(named, { ...cluster, trial });
    return new Map(named.flatMap((test, i) => (outcomes.has(test) ? [[tests[i]!, outcomes.get(test)!] as const] : [])));
  }

  #judge(test: RemedyTest, result: IncidentResult, { workloads }: MeasuredCluster): RemedyOutcome {
    if (result.cutShortBecause !== undefined) return { outcome: "not-simulated" };
    const { workload, problem, incident } = test;
    const unit = workloads.find(({ object }) => displayNameOf(object) === workload)!;
    const { subjects, dependencies = [], possibleDependencies = [] } = unit;
    const before = this.#checked.results.filter((one) => one.incident === incident);
    const wasBlocking = (name: string) => before.some((one) => blockedIn(one).some(({ by }) => by === name));
    const blocked = blockedIn(result).find(({ by }) =>
      problem.kind === "blocked" ? by === problem.by : subjects.includes(by) && !wasBlocking(by),
    );
    if (blocked !== undefined) return obstructed(incident, `the ${blocked.what} is blocked: ${blocked.reason}`);
    const [left] = lossesLeft(test, result, workloads)
      // No manifest prevents the losses at a load balancer, and they are a risk of their own.
      .toSorted((a, b) => Number(a.isOfBalancer ?? false) - Number(b.isOfBalancer ?? false) || largestFirst(a, b));
    const seconds = left === undefined ? 0 : secondsOf(left);
    // A rollout of this workload leaves its dependencies running.
    const shared = isOfNodes(incident) ? before : [];
    const others = this.#takingDown(dependencies, shared);
    const possible = this.#takingDown(possibleDependencies, shared).filter((name) => !others.includes(name));
    const effect: AdviceEffect = {
      incident,
      ...(problem.kind === "failures" && { subject: subjectOf(problem.service) }),
      seconds: Number.isFinite(seconds) ? seconds : null,
      failedShare: left === undefined ? 0 : shareOf(left),
      ...(left === undefined ? {} : { cause: remainingCause(test, left) }),
      ...(problem.kind === "blocked" ? { isUnblocked: true } : {}),
      ...(others.length === 0 ? {} : { otherCauses: others.map(parseDisplayName) }),
      ...(possible.length === 0 ? {} : { possibleCauses: possible.map(parseDisplayName) }),
    };
    return { outcome: isHelp(test, left) ? "helps" : "no-help", effect };
  }

  /** Returns the workloads behind `services` that took one of them down, the one with the longest outage first. */
  #takingDown(services: readonly string[], results: readonly IncidentResult[]): readonly string[] {
    const losses = (services.length === 0 ? [] : results)
      .flatMap((result) => lossesOf(result, this.#workloads))
      .filter((loss) => services.includes(subjectName(loss.service)) && serviceOf(loss) && shareOf(loss) === 1);
    return [...new Set(losses.toSorted(largestFirst).map(({ culprit }) => displayName(culprit)))];
  }
}

/** The number of workloads whose advice is tried again without that of the others. Each attempt starts a cluster. */
const RETRIES_MAX = 2;

function measuredClusterOf(calm: ModelledState, manifests: CheckManifests): MeasuredCluster {
  const workloads = servedWorkloads(objectsIn(manifests), manifests.statements);
  return { trial: calm.trial, watched: subjectsToMeasure(calm, manifests), workloads };
}

function obstructed(incident: string, obstacle: string): RemedyOutcome {
  return { outcome: "no-help", effect: { incident, seconds: null, failedShare: 0, obstacle } };
}

function withRelease(incident: Incident): Incident {
  return {
    ...incident,
    *course(trial, target, blocked) {
      yield* incident.course(trial, target, blocked);
      yield* release(trial, target);
    },
  };
}

/**
 * Returns the targets that correspond to the original one of a test. Changes move pods, so these are the nodes or zones
 * that now have most of the workload's pods.
 */
function worstTargets(test: RemedyTest, targets: readonly IncidentTarget[], trial: Trial): readonly IncidentTarget[] {
  const places = podsOf(trial, parseDisplayName(test.workload)).map(({ spec }) => spec.nodeName ?? "");
  const podCountOn = ({ nodes }: IncidentTarget) => places.filter((node) => nodes.includes(node)).length;
  const alike = targets.filter(
    ({ workload }) => workload === null || includesTarget(test.target, displayName(workload)),
  );
  const most = Math.max(...alike.map(podCountOn));
  return alike.filter((target) => podCountOn(target) === most);
}

/** Returns the losses that a test's workload still causes. If the test is about one service, they are those of that service. */
function lossesLeft(
  { workload, problem }: RemedyTest,
  result: IncidentResult,
  workloads: readonly ServedWorkload[],
): readonly Loss[] {
  const named = problem.kind === "failures" ? [problem.service] : [];
  const own = lossesOf(result, workloads, named).filter(({ culprit }) => displayName(culprit) === workload);
  const harmful = own.filter((loss) => !isTolerable(loss) || loss.isOfPods);
  if (problem.kind !== "failures") return harmful;
  const same = own.filter(({ service }) => subjectName(service) === problem.service);
  const { causedBy = [] } = result.services.find((one) => subjectName(one) === problem.service) ?? {};
  // A client's loss is blamed on its worst cause only. The part of this workload then shows in its own Services.
  return same.length === 0 && causedBy.map(displayName).includes(workload) ? harmful : same;
}

/** Returns whether the loss that is left with the advice is clearly smaller than the problem without it. */
function isHelp({ problem }: RemedyTest, left: Loss | undefined): boolean {
  if (left === undefined || left.isOfBalancer || problem.kind === "blocked") return true;
  const seconds = secondsOf(left);
  const share = shareOf(left);
  if (problem.kind !== "failures") return share < 1;
  return share < 1 === problem.share < 1 ? seconds < HELPFUL_SHARE * problem.seconds : share < 1;
}

function remainingCause({ changes }: RemedyTest, left: Loss): string {
  if (changes === "release-nodes" && Number.isFinite(secondsOf(left)))
    return `if done once the node is not ready; ${left.figures?.wanted === 1 ? "it has only one pod" : explain(left).cause}`;
  return ruleOf(left) === "unnoticed-node" ? "until Kubernetes notices the node" : explain(left).cause;
}
