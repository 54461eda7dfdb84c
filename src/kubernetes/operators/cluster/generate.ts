import type { ProcessId } from "../../../../models/kernel/index.ts";
import { OUT_OF_SERVICE_TAINT } from "../../../../models/machinery/well-known.ts";
import type { ClientRequest } from "../../../api/clients/requests.ts";
import type { FaultFreeRun } from "../../../api/fault-points.ts";
import { requestsAndFaults } from "../../../api/faults.ts";
import { inTimeOrder, weighted } from "../../../engine/generators/arbitrary.ts";
import { type Arbitrary, fc } from "../../../engine/harness/suite/fast-check.ts";
import type { Profile } from "../../../engine/harness/suite/suite.ts";
import type { Fault } from "../../../engine/simulator/faults.ts";
import { CALENDAR_START_MS } from "../../../programs/sandbox/calendar.ts";
import { type ClusterOperation, objectsStoredBy } from "../../cluster/scenario/operations.ts";
import type { ClusterScenario } from "../../cluster/scenario/scenario.ts";
import { type ClusterSpec, clusterWith } from "../../cluster/scenario/schema.ts";
import { planUserObjects } from "../../cluster/scenario/user-manifests.ts";
import { WORKLOAD_KINDS } from "../../cluster/scenario/workload-plan.ts";
import { withAllKinds } from "../../cluster/system/all-kinds.ts";
import { mountsTokens } from "../../cluster/system/optional-controllers.ts";
import { topologyOf } from "../../cluster/system/process-ids.ts";
import { EPISODE_KINDS } from "../../suites/shared/episodes.ts";
import { overlay } from "../../suites/shared/overlay.ts";
import { type ClusterShape, clusterScenario, LARGE_NODE } from "../../suites/shared/scenario.ts";
import { quietSettings, SHORT_TIMINGS } from "../../suites/shared/timings.ts";
import { apiFaultEpisode } from "./api-faults.ts";
import { withAccountSettings } from "./service-account.ts";
import type { ClusterSetup, OperatorScenario } from "./suite.ts";

/**
 * The settings from which the scenarios of a cluster simulation are generated, and which all its runs share: the
 * cluster's options, the user's objects, the programs' hosts and the kinds of fault.
 */
export interface OperatorSetup {
  readonly suite: string;
  /** The cluster options as the user gave them (`options`), and with defaults filled in (`spec`). */
  readonly options: ClusterSetup;
  readonly spec: ClusterSpec;
  /** The user's objects. If undefined, each run generates its own workloads. */
  readonly objects: readonly unknown[] | undefined;
  /** The processes that run the user's program (`ids`), and those that clients send requests to (`asked`). */
  readonly ids: readonly ProcessId[];
  readonly asked: readonly ProcessId[];
  readonly faults: readonly Fault["kind"][] | undefined;
  readonly settleMs: number;
  /** Whether the programs have a service account. */
  readonly hasAccount?: boolean;
}

/**
 * The kinds of fault that are injected by default into the user's programs and into the API servers on which they
 * depend.
 */
export const FAULTS: readonly Fault["kind"][] = ["crash", "kill", "partition", "pause", "storm", "clog"];

/**
 * The fault points and timers used for operators: faults begin just after a program has sent something, and last about
 * as long as typical controller timers.
 */
export const FAULT_POINTS: FaultFreeRun = {
  points: [
    { effect: "send", detail: "data" },
    { effect: "send", detail: "connect" },
  ],
  timersMs: [100, 1000, 5000],
};

/**
 * Generates a scenario with a cluster, kubectl users and the user's programs, with faults in both the cluster and the
 * programs.
 */
export function operatorScenario(profile: Profile, setup: OperatorSetup): Arbitrary<OperatorScenario> {
  const { suite, options, spec, objects, ids, asked, faults, settleMs } = setup;
  const flavour = {
    workloads: WORKLOAD_KINDS,
    episodes: EPISODE_KINDS,
    sizes: sizesOf(options, spec),
    pace: SHORT_TIMINGS,
    kubelet: {},
    ...(faults === undefined ? {} : { faults }),
  };
  return clusterScenario(profile, objects, flavour).chain((whole) => {
    const drawn = faults === undefined ? whole : withOnlyFaults(whole, faults);
    const { chaosMs, stayDown } = drawn.phases;
    // Keep the generated images too, because the generated workloads depend on what those images do.
    const images = [...spec.images, ...drawn.system.images];
    const stored = [...drawn.system.objects, ...drawn.workload.flatMap(objectsStoredBy)];
    const given = withAllKinds({ ...drawn.system, ...givenFields(options, spec), images }, stored);
    const system = ids.length === 0 || setup.hasAccount ? given : withAdmission(given);
    const { apiServers, nodes } = topologyOf(system);
    const scenario: OperatorScenario = {
      ...drawn,
      suite,
      system,
      // Only nodes may stay down, because an operator may wait forever for an answer from a master that is gone.
      phases: { ...drawn.phases, settleMs, stayDown: stayDown.filter((name) => nodes.includes(name)) },
    };
    if (ids.length === 0) return fc.constant(scenario);
    const targets = { ids: [...ids, ...apiServers], asked, kinds: faults ?? FAULTS, faultFreeRun: FAULT_POINTS };
    const episode = apiFaultEpisode(ids, targets.kinds, chaosMs);
    return fc.tuple(requestsAndFaults({ ...profile, chaosMsMax: chaosMs }, targets), episode).map(([more, api]) => {
      const { workload, faults } = more as Pick<OperatorScenario, "faults"> & { readonly workload: ClientRequest[] };
      return {
        ...scenario,
        workload: inTimeOrder([...scenario.workload, ...workload, ...api.workload], chaosMs),
        faults: inTimeOrder([...scenario.faults, ...faults, ...api.faults], chaosMs),
      };
    });
  });
}

/** Removes the faults of other kinds, which the episodes and features of a cluster bring with them. */
function withOnlyFaults(scenario: ClusterScenario, kinds: readonly Fault["kind"][]): ClusterScenario {
  const faults = scenario.faults.filter(({ kind }) => kinds.includes(kind));
  if (kinds.includes("crash")) return { ...scenario, faults };
  const { nodes } = topologyOf(scenario.system);
  // These operations are safe only for a node that has shut down. Otherwise, its pods may run twice.
  const needsCrash = (operation: ClusterOperation) =>
    operation.kind === "taint"
      ? operation.key === OUT_OF_SERVICE_TAINT
      : operation.kind === "delete" && operation.resource === "nodes" && nodes.includes(operation.name);
  const workload = scenario.workload.filter((operation) => !needsCrash(operation));
  return { ...scenario, faults, workload, phases: { ...scenario.phases, stayDown: [] } };
}

/**
 * Returns the fields of a scenario without workload and faults. Its cluster is small: one master, real-world durations,
 * and little traffic while idle.
 */
export function smallScenario(
  { suite, options, spec, objects = [], hasAccount, settleMs }: OperatorSetup,
  nodes: number,
) {
  const own = planUserObjects(objects);
  const count = options.nodes ?? Math.max(nodes, own.nodesMin);
  const { store } = quietSettings(spec.masters, spec.etcdMembers || spec.masters);
  const quiet = { store, ...(spec.masters === 1 && { election: SOLE_CANDIDATE }) };
  const small = clusterWith({
    nodes: count,
    zones: Math.max(1, Math.min(3, count)),
    runtime: "containerd",
    node: LARGE_NODE,
    ...options,
    config: overlay(quiet, options.config ?? {}),
    objects: own.objects,
  });
  const whole = withAllKinds(small, own.objects);
  const system = hasAccount ? whole : withAdmission(whole);
  return { suite, system, phases: { chaosMs: 0, settleMs }, calendarStartMs: CALENDAR_START_MS };
}

/**
 * The leader election settings for the controller manager and the scheduler of a cluster with one master. Having no
 * rival, they need not renew their leases, which would be most of the writes of a run.
 */
const SOLE_CANDIDATE = { retryPeriodMs: 1000, renewPeriodMs: 86_400_000 };

/**
 * The admission plugins that are disabled by default. They need service accounts and classes that real clusters usually
 * have, but the user's manifests do not.
 */
export const DISABLED_PLUGINS = ["ServiceAccountToken", "RuntimeClass", "PersistentVolumeClaimResize"];

/** Turns on the default admission plugins, unless the user has chosen them. */
function withAdmission(system: ClusterSpec): ClusterSpec {
  const { config } = system;
  const apiServer = { disableAdmissionPlugins: DISABLED_PLUGINS, ...config.apiServer };
  const changed = { ...system, config: { ...config, apiServer } };
  return mountsTokens(apiServer.disableAdmissionPlugins) ? withAccountSettings(changed) : changed;
}

/** Generates the dimensions of a cluster. Those that the user has set are kept. */
function sizesOf(options: ClusterSetup, spec: ClusterSpec): Arbitrary<ClusterShape> {
  const or = <K extends Exclude<keyof ClusterShape, "snapshots">>(
    field: K,
    drawn: Arbitrary<ClusterShape[K]>,
  ): Arbitrary<ClusterShape[K]> =>
    options[field] === undefined ? drawn : fc.constant((spec as unknown as ClusterShape)[field]);
  return fc.record({
    masters: or("masters", weighted([2, 1], [1, 3])),
    nodes: or("nodes", fc.constantFrom(1, 2, 3)),
    etcd: or("etcd", fc.constant("stacked")),
    etcdMembers: or("etcdMembers", fc.constant(1)),
    zones: or("zones", fc.constant(1)),
    runtime: or("runtime", fc.constant("containerd")),
    liveRestore: or("liveRestore", fc.constant(false)),
    snapshots: fc.constant(false),
  });
}

/**
 * Returns the cluster fields that the user has set, with nested defaults filled in. Omits `objects` and `manifests`,
 * because each run supplies its own objects.
 */
function givenFields(options: ClusterSetup, spec: ClusterSpec): Partial<ClusterSpec> {
  const names = Object.keys(options).filter((name) => name !== "objects" && name !== "manifests");
  return Object.fromEntries(names.map((name) => [name, spec[name as keyof ClusterSpec]]));
}
