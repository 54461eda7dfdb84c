/** Generates the scenarios of all suites with a cluster, from operations, faults and episodes. */

import { inTimeOrder, weighted } from "../../../engine/generators/arbitrary.ts";
import {
  CLOCK_RATES_OF_LEASES,
  type EffectPoint,
  type FaultContext,
  faultListArbitrary,
} from "../../../engine/generators/fault-arbitrary.ts";
import { type Arbitrary, fc } from "../../../engine/harness/suite/fast-check.ts";
import type { Scenario } from "../../../engine/harness/suite/scenario.ts";
import type { Profile } from "../../../engine/harness/suite/suite.ts";
import type { Fault } from "../../../engine/simulator/faults.ts";
import type { ClusterOperation } from "../../cluster/scenario/operations.ts";
import type { ClusterSpec } from "../../cluster/scenario/schema.ts";
import type { WorkloadPlan } from "../../cluster/scenario/workload-plan.ts";
import { hostsOf, KUBECTL, type Topology, topologyOf } from "../../cluster/system/process-ids.ts";
import { listOf, mixture } from "./draws.ts";
import {
  type ClusterEpisode,
  type ClusterEpisodeContext,
  EMPTY_EPISODE,
  type EpisodeGenerator,
  episodeStart,
} from "./episode.ts";
import {
  PERTURBATION_KINDS,
  perturbedChange,
  perturbedSteps,
  type WorkloadStep,
} from "./episodes/perturbed-changes.ts";
import type { FeatureTable } from "./features/feature.ts";
import { FEATURES } from "./features/index.ts";
import { withFeatures } from "./features/swarm.ts";
import { changeArbitrary, type OperationKind } from "./operations.ts";
import type { Timings } from "./timings.ts";

/** The suite and the cluster of a scenario. */
export interface ScenarioBase {
  readonly suite: string;
  readonly system: ClusterSpec;
}

/** The kinds of operations and faults that a scenario may have, and its durations. */
export interface ChaosPlan {
  readonly chaosMs: number;
  readonly pace: Timings;
  readonly driftMax: number;
  readonly plans: readonly WorkloadPlan[];
  readonly faults: readonly Fault["kind"][];
  readonly operations: readonly OperationKind[];
  /** The operations and faults of the run's features. */
  readonly episode?: ClusterEpisode;
  /** Generates an episode that the run has besides the random ones. */
  readonly requiredEpisode?: EpisodeGenerator;
  /** The operations that features give to single workloads. */
  readonly steps?: readonly WorkloadStep[];
  /** The names of the features that this run enables far more often than the others. */
  readonly emphasised?: readonly string[];
}

/**
 * Like {@link withFaultsAndOperations}, but first draws the run's features. The cluster must not contain the objects of
 * the workload plans yet.
 */
export function withFeaturesAndChaos(
  { suite, system }: ScenarioBase,
  chaos: ChaosPlan,
  episodeIn: (context: ClusterEpisodeContext) => Arbitrary<ClusterEpisode>,
  profile: Profile,
  features: FeatureTable = FEATURES,
): Arbitrary<Scenario<ClusterSpec, ClusterOperation>> {
  return fc
    .noBias(withFeatures(features, { ...contextOf(system, chaos), system }, chaos.emphasised))
    .chain(({ system, ...drawn }) =>
      withFaultsAndOperations({ suite, system }, { ...chaos, ...drawn }, episodeIn, profile),
    );
}

function contextOf(system: ClusterSpec, { chaosMs, plans, pace }: ChaosPlan): ClusterEpisodeContext {
  const [graceMs, leaseMs] = pace.name === "short" ? [8000, 6000] : [60_000, 18_000];
  return { cast: topologyOf(system), chaosMs, plans, graceMs, leaseMs, sessions: system.config.kubectl.sessions };
}

/** Generates scenarios for a cluster. The profile limits the number of operations, faults and episodes. */
export function withFaultsAndOperations(
  { suite, system }: ScenarioBase,
  chaos: ChaosPlan,
  episodeIn: (context: ClusterEpisodeContext) => Arbitrary<ClusterEpisode>,
  profile: Profile,
): Arbitrary<Scenario<ClusterSpec, ClusterOperation>> {
  const { chaosMs, pace, driftMax, faults: faultKinds, operations, episode, steps = [] } = chaos;
  const context = contextOf(system, chaos);
  const isShort = pace.name === "short";
  // With fast-check's bias, half of all times would be at the very start or end of the run.
  const parts = fc.noBias(
    fc.record({
      network,
      disk,
      skewMaxUs: fc.constantFrom(0, 0, 1_000_000),
      workload: changes(operations, context, profile.operationsMax),
      perturbed: fc
        .subarray([...PERTURBATION_KINDS], { minLength: 1 })
        .chain((kinds) =>
          listOf(
            fc.oneof(perturbedChange(operations, kinds, context), ...perturbedSteps(steps, kinds, context)),
            0,
            2 * profile.episodesMax,
          ),
        ),
      faults: faultListArbitrary(faultKinds, faultContext(context, isShort), profile.faultsMax),
      episodes: listOf(episodeIn(context), 0, profile.episodesMax).map((drawn) =>
        episode === undefined ? drawn : [episode, ...drawn],
      ),
      stayDown: stayDown(context.cast),
      required: chaos.requiredEpisode?.(context) ?? EMPTY_EPISODE,
    }),
  );
  return parts.map(({ network, disk, skewMaxUs, workload, perturbed, faults, episodes, stayDown, required }) => {
    const groups = [...perturbed, ...episodes, required];
    return {
      suite,
      seed: 0,
      schedule: { kind: "timed" },
      system,
      network,
      disk,
      clock: { driftMax, skewMaxUs },
      workload: withCleanup([...workload, ...groups.flatMap((part) => part.workload)], chaosMs),
      faults: inTimeOrder(
        [...faults.map(limitClockJump).map(spareKubectl), ...groups.flatMap((part) => part.faults)],
        chaosMs,
      ),
      phases: { chaosMs, settleMs: pace.settleMs, stayDown },
    };
  });
}

/** Generates up to `maxLength` changes to the cluster, each a list of operations that starts at a random time. */
function changes(kinds: readonly OperationKind[], context: ClusterEpisodeContext, maxLength: number) {
  const one = fc
    .tuple(episodeStart(context, 0), changeArbitrary(kinds, context))
    .map(([atMs, change]) => change.map((operation) => ({ ...operation, atMs: atMs + operation.atMs })));
  return listOf(one, 0, maxLength).map((list) => list.flat());
}

/**
 * Sorts operations by time, and appends operations that uncordon nodes and remove taints. Each of those uses the
 * session that cordoned or tainted the node, so it runs after that command even if the command takes long.
 */
function withCleanup(operations: readonly ClusterOperation[], chaosMs: number): readonly ClusterOperation[] {
  const workload = inTimeOrder(operations, chaosMs);
  const atEnd = new Map<string, ClusterOperation>();
  for (const operation of workload) {
    if (!("node" in operation)) continue;
    const { node, session } = operation;
    if (operation.kind === "cordon" || operation.kind === "drain")
      atEnd.set(`${node} ${session}`, { kind: "uncordon", atMs: chaosMs, session, node });
    if (operation.kind === "taint" && !operation.remove)
      atEnd.set(`${node} ${session} ${operation.key} ${operation.effect}`, {
        ...operation,
        atMs: chaosMs,
        remove: true,
      });
  }
  return [...workload, ...atEnd.values()];
}

/** Generates the settings of a data centre network. Message loss is rare, because TCP retransmits lost packets. */
const network = fc.record({
  latencyMinUs: fc.constantFrom(100, 200, 1000),
  latencyJitterUs: fc.constantFrom(50, 300, 1000),
  tailDoublingsMax: fc.constantFrom(0, 4, 6),
  loss: fc.constantFrom(0, 0, 0, 0, 0.001, 0.01),
  duplicate: fc.constantFrom(0, 0, 0.02),
  reorder: fc.constantFrom(0, 0, 0.05),
});

const disk = fc.record({
  syncMinUs: fc.constantFrom(50, 500, 2000),
  syncJitterUs: fc.constantFrom(0, 100, 1000),
  tailDoublingsMax: fc.constantFrom(0, 6),
});

/** Limits clock jumps to 3 s: larger ones delay every wait for a wall-clock time. The episode `clocksOff` has them. */
function limitClockJump(fault: Fault): Fault {
  if (fault.kind !== "clockJump") return fault;
  return { ...fault, byMs: Math.max(-3000, Math.min(3000, fault.byMs)) };
}

/**
 * Excludes kubectl as the target of a kill or crash at a fault point. kubectl represents the user: if it died, the
 * operations that undo earlier ones would be lost, and the run could not converge.
 */
function spareKubectl(fault: Fault): Fault {
  if ((fault.kind !== "kill" && fault.kind !== "crash") || fault.on === undefined) return fault;
  return { ...fault, on: { ...fault.on, except: KUBECTL } };
}

/** Generates the nodes and masters that never restart in a run. */
function stayDown({ nodes, masters }: Topology): Arbitrary<string[]> {
  return weighted([5, []], [1, nodes.length > 1 ? [nodes[0]!] : []], [1, masters.length > 2 ? [masters[0]!] : []]);
}

/**
 * The effects of cluster processes at which faults are injected, chosen because requests or writes are then in flight.
 */
const POINTS: readonly EffectPoint[] = [
  { effect: "send", detail: "apiCall" },
  { effect: "send", detail: "apiAnswer" },
  { effect: "send", detail: "apiWatch" },
  { effect: "send", detail: "apiWatchEvents" },
  { effect: "send", detail: "apiCall create pods" },
  { effect: "send", detail: "apiCall create pods/binding" },
  { effect: "send", detail: "apiCall create pods/eviction" },
  { effect: "send", detail: "apiCall delete pods" },
  { effect: "send", detail: "apiCall patch pods/status" },
  { effect: "send", detail: "apiCall update leases" },
  { effect: "send", detail: "call" },
  { effect: "send", detail: "answer" },
  { effect: "send", detail: "watchResponse" },
  { effect: "send", detail: "criCall" },
  { effect: "send", detail: "criAnswer" },
  { effect: "persist", detail: "entries" },
  { effect: "persist", detail: "container" },
];

function faultContext({ chaosMs, cast }: ClusterEpisodeContext, isShort: boolean): FaultContext {
  const { members, apiServers, managers, schedulers, kubelets, runtimes, nodes, masters } = cast;
  const onMasters = fc.constantFrom(...members, ...apiServers, ...managers, ...schedulers);
  return {
    chaosMs,
    // Faults last up to six times as long as this.
    electionTimeoutMs: isShort ? 2500 : 15_000,
    processes: [...hostsOf(cast)],
    target: mixture(
      [3, fc.constantFrom("leader", "api", "managerLeader", "schedulerLeader", "busyKubelet")],
      [3, onMasters],
      [2, fc.constantFrom(...kubelets, ...runtimes)],
      [3, fc.constantFrom(...nodes, ...masters)],
    ),
    diskTarget: fc.constantFrom("leader", ...members),
    points: POINTS,
    clockRates: CLOCK_RATES_OF_LEASES,
  };
}
