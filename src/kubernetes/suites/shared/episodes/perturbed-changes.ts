/**
 * Generates faults that start together with a change. Most controller bugs need a fault while the controller works on a
 * change (Sieve, OSDI 2022: intermediate, stale and unobserved states), but a fault at a random time nearly always
 * finds it idle.
 */

import { weighted } from "../../../../engine/generators/arbitrary.ts";
import { onSend, outage, type Trigger } from "../../../../engine/generators/episode.ts";
import { type Arbitrary, fc } from "../../../../engine/harness/suite/fast-check.ts";
import type { Fault, FaultPointSpec } from "../../../../engine/simulator/faults.ts";
import type { ClusterOperation } from "../../../cluster/scenario/operations.ts";
import type { WorkloadPlan } from "../../../cluster/scenario/workload-plan.ts";
import { API_WRITE } from "../../../cluster/system/digest.ts";
import { listOf, mixture, oneIn } from "../draws.ts";
import { type ClusterEpisode, type ClusterEpisodeContext, EMPTY_EPISODE, episodeStart } from "../episode.ts";
import { changeArbitrary, type OperationKind } from "../operations.ts";
import { resourceOf } from "../workloads.ts";
import { heldFromServers, heldToServers, laggingServer, serverRestarts } from "./watch-delays.ts";

/** An API client, such as a controller manager, that has work to do because of a change. */
export interface Component {
  readonly process: string;
  /** The kinds of write that the component makes, each as verb and resource. */
  readonly writes: readonly string[];
  /** The resources that the component watches. */
  readonly watches: readonly string[];
}

const MANAGER_WRITES = ["create pods", "delete pods", "patch pods", "update pods/status", "update nodes/status"];

/** Writes and watches of the controller manager that only one kind of workload causes. */
const WRITES_BY_KIND = {
  Deployment: ["create replicasets", "update replicasets", "delete replicasets", "update replicasets/status"],
  ReplicaSet: [],
  StatefulSet: ["create controllerrevisions", "create persistentvolumeclaims", "update persistentvolumeclaims"],
  DaemonSet: ["create controllerrevisions"],
  Job: ["patch pods"],
  CronJob: ["create jobs", "delete jobs", "update jobs/status"],
} as const;
const WATCHES_BY_KIND = {
  Deployment: ["replicasets"],
  ReplicaSet: [],
  StatefulSet: ["controllerrevisions", "persistentvolumeclaims"],
  DaemonSet: ["controllerrevisions", "nodes"],
  Job: [],
  CronJob: ["jobs"],
} as const;

function componentFor({ kind, service, budget }: WorkloadPlan, { cast }: ClusterEpisodeContext): Arbitrary<Component> {
  const own = resourceOf(kind);
  const manager = {
    process: "managerLeader",
    writes: [
      ...MANAGER_WRITES,
      ...WRITES_BY_KIND[kind],
      `update ${own}/status`,
      ...(service ? ["create endpointslices", "update endpointslices"] : []),
      ...(budget === null ? [] : ["update poddisruptionbudgets/status"]),
    ],
    watches: ["pods", "pods", "pods", own, ...WATCHES_BY_KIND[kind], ...(service ? ["endpointslices"] : [])],
  };
  const scheduler = { process: "schedulerLeader", writes: ["create pods/binding"], watches: ["pods", "pods", "nodes"] };
  const kubelet = fc
    .constantFrom("busyKubelet", ...cast.kubelets)
    .map((process) => ({ process, writes: ["patch pods/status", "delete pods"], watches: ["pods"] }));
  return mixture([6, fc.constant(manager)], [1, fc.constant(scheduler)], [2, kubelet]);
}

/**
 * Generates a fault point just before or after a write of a component: either its n-th write of any kind, or one of its
 * first writes of a specific kind.
 */
function writePoint({ process, writes }: Component): Arbitrary<FaultPointSpec> {
  const write = fc.oneof(
    fc.record({ detail: fc.constant(API_WRITE), nth: fc.integer({ min: 1, max: 10 }) }),
    fc.record({ detail: fc.constantFrom(...writes).map((name) => `apiCall ${name}`), nth: weighted([3, 1], [1, 2]) }),
  );
  return fc
    .tuple(write, fc.constantFrom("before", "after"))
    .map(([point, edge]) => ({ process, effect: "send", edge, ...point }));
}

/**
 * The parameters of a fault that is timed to hit a component while it works on a change: the affected component, and
 * the fault's start and duration.
 */
interface Site {
  readonly context: ClusterEpisodeContext;
  readonly component: Component;
  /** The time at which the change starts. */
  readonly atMs: number;
  /** A trigger at one of the component's writes during the change. */
  readonly write: Trigger;
  /** The trigger that starts the fault: either the time `atMs` or the trigger `write`. */
  readonly start: Trigger;
  readonly durationMs: number;
  readonly resource: string;
  readonly node: number;
}

const PERTURBATIONS = {
  /** Kills the component at a write, so that its work stays half done and it loses its in-memory state. */
  restart: ({ component, write }) => [outage("kill", write, component.process, 100)],
  pause: ({ component, write, durationMs }) => [outage("pause", write, component.process, durationMs)],
  /** Delays the component's writes, so that they take effect when they are already obsolete. */
  lateWrites: ({ context, component, start, durationMs }) =>
    heldToServers(context.cast, component.process, API_WRITE, start, durationMs),
  /** Delays the responses, so that a write succeeds but the component does not learn that in time. */
  lateAnswers: ({ context, component, write, durationMs }) =>
    heldFromServers(context.cast, component.process, "apiAnswer", write, durationMs),
  /** Kills an API server while a write is on its way to the store, so that the component cannot know the outcome. */
  serverRestart: ({ atMs, write }) => [outage("kill", { atMs, on: onSend("api", "call", write.on!.nth) }, "self", 100)],
  /** Delays the events of one informer, so that it lags behind the other informers and the component's own writes. */
  staleInformer: (site) => holdEvents(site, site.start),
  /**
   * Delays the events of one informer and then restarts the API servers, so that the informer must relist and never
   * sees the intermediate states.
   */
  missedEvents: (site) => [
    ...holdEvents(site, { atMs: site.atMs }),
    ...serverRestarts(site.context.cast, { atMs: site.atMs + site.durationMs - 50 }, 100),
  ],
  /** The component restarts, and may list from a cache that lacks its last writes. */
  staleRestart: ({ context: { cast, leaseMs }, component, atMs, write, durationMs, node }) => [
    ...cast.apiServers
      .filter((_, i) => node % 2 === 0 || i > 0)
      .flatMap((api) => laggingServer(cast, api, { atMs, on: { ...write.on!, edge: "before" } }, durationMs + leaseMs)),
    outage("kill", write, component.process, 100),
  ],
  runtimeRestart: ({ context, start, node, durationMs }) => [
    outage("kill", start, context.cast.runtimes[node]!, Math.ceil(durationMs / 4)),
  ],
  nodeRestart: ({ context, start, node, durationMs }) => [
    outage("crash", start, context.cast.nodes[node]!, durationMs),
  ],
} as const satisfies Record<string, (site: Site) => readonly Fault[]>;

export type Perturbation = keyof typeof PERTURBATIONS;

export const PERTURBATION_KINDS = Object.keys(PERTURBATIONS) as readonly Perturbation[];

/**
 * The relative frequencies of the kinds of fault that are injected while a component works on a change. The most
 * productive kinds are drawn more often.
 */
const WEIGHTS: Partial<Record<Perturbation, number>> = { staleInformer: 5, restart: 2, lateWrites: 3 };

function holdEvents({ context, component, durationMs, resource }: Site, start: Trigger): readonly Fault[] {
  return heldFromServers(context.cast, component.process, `apiWatchEvents ${resource}`, start, durationMs);
}

/**
 * Generates the duration of a perturbation: mostly short, so that the cluster keeps working, but sometimes longer than
 * a timeout or a lease.
 */
const duration = mixture(
  [2, fc.integer({ min: 100, max: 800 })],
  [2, fc.integer({ min: 800, max: 3000 })],
  [1, fc.integer({ min: 3000, max: 9000 })],
);

/** Generates the faults of one perturbation, aimed at the work that a change at `atMs` causes in a component. */
export function perturbationOf(
  component: Component,
  atMs: number,
  context: ClusterEpisodeContext,
  perturbations: readonly Perturbation[],
): Arbitrary<readonly Fault[]> {
  return fc
    .record({
      kind: weighted(...perturbations.map((name) => [WEIGHTS[name] ?? 1, name] as const)),
      on: writePoint(component),
      isAtWrite: fc.boolean(),
      durationMs: duration,
      resource: fc.constantFrom(...component.watches),
      node: fc.nat(context.cast.nodes.length - 1),
    })
    .map(({ kind, on, isAtWrite, ...rest }) => {
      const write = { atMs, on };
      return PERTURBATIONS[kind]({ context, component, atMs, write, start: isAtWrite ? write : { atMs }, ...rest });
    });
}

/**
 * Generates an episode with up to three changes to one workload in quick succession, and up to two faults that hit a
 * component while it works on those changes.
 */
export function perturbedChange(
  operations: readonly OperationKind[],
  perturbations: readonly Perturbation[],
  context: ClusterEpisodeContext,
): Arbitrary<ClusterEpisode> {
  if (context.plans.length === 0 || operations.length === 0) return EMPTY_EPISODE;
  return fc.tuple(fc.constantFrom(...context.plans), episodeStart(context, 1000)).chain(([plan, atMs]) =>
    componentFor(plan, context).chain((component) => {
      const fault = perturbationOf(component, atMs, context, perturbations);
      const step = fc.record({
        change: changeArbitrary(operations, { ...context, plans: [plan] }),
        afterMs: fc.oneof(fc.integer({ min: 1, max: 100 }), fc.integer({ min: 100, max: 3000 })),
        // A person may also act between two writes of the component.
        race: oneIn(4, writePoint(component), null),
      });
      return fc
        .record({
          steps: listOf(step, 1, 3),
          faults: weighted([3, 1], [1, 2]).chain((length) => listOf(fault, length)),
        })
        .map(({ steps, faults }) => ({ faults: faults.flat(), workload: timed(steps, atMs + 1) }));
    }),
  );
}

/** The time at which an operation changes a workload or one of its pods. */
export interface WorkloadStep {
  readonly plan: WorkloadPlan;
  readonly atMs: number;
}

/**
 * Returns a list with one episode generator, which injects a fault into the work caused by one of these steps. The list
 * is empty if there are no steps.
 */
export function perturbedSteps(
  steps: readonly WorkloadStep[],
  perturbations: readonly Perturbation[],
  context: ClusterEpisodeContext,
): readonly Arbitrary<ClusterEpisode>[] {
  if (steps.length === 0) return [];
  const faults = fc
    .constantFrom(...steps)
    .chain(({ plan, atMs }) =>
      componentFor(plan, context).chain((component) =>
        perturbationOf(component, Math.max(0, atMs - 1), context, perturbations),
      ),
    );
  return [faults.map((faults) => ({ faults, workload: [] }))];
}

interface Step {
  readonly change: readonly ClusterOperation[];
  readonly afterMs: number;
  readonly race: FaultPointSpec | null;
}

function timed(steps: readonly Step[], startMs: number): readonly ClusterOperation[] {
  let nextMs = startMs;
  return steps.flatMap(({ change, afterMs, race }, i) => {
    const races = i > 0 && race !== null && change.length === 1;
    const atMs = races ? startMs : nextMs;
    nextMs += afterMs;
    return change.map((operation) => ({ ...operation, atMs: atMs + operation.atMs, ...(races && { on: race }) }));
  });
}
