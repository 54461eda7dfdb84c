import type { ClusterTypes } from "../../../../models/cluster/types.ts";
import type { Micros, RequestId } from "../../../../models/kernel/index.ts";
import type { KubectlResponse } from "../../../../models/kubectl/index.ts";
import type { KubeObject } from "../../../../models/machinery/kinds/index.ts";
import { decode, renderPath } from "../../../engine/harness/suite/schema.ts";
import { FAULT_KINDS, type Fault } from "../../../engine/simulator/faults.ts";
import type { Observer, System } from "../../../engine/simulator/system.ts";
import { World } from "../../../engine/simulator/world.ts";
import { msToUs } from "../../../raft-suites/members/raft-config.ts";
import { OperationSchema } from "../scenario/operations.ts";
import type { ClusterScenario } from "../scenario/scenario.ts";
import { currentObjects } from "../system/objects.ts";
import { KUBECTL } from "../system/process-ids.ts";
import type { KubectlCommand } from "../system/requests.ts";
import { clusterSystem } from "../system/system.ts";
import { findScenarioError } from "../system/validation.ts";
import { LoadBalancers } from "./balancers.ts";
import { InvalidInputError, KubectlConsole } from "./console.ts";
import { DirectInput, type InputChannel, namedFaultsOf, ScenarioLog } from "./events.ts";
import { type ClusterFaults, simulatorFaultsOf } from "./faults.ts";
import { type ClusterHealth, controlPlaneSummary, summarizeCluster, workloadsOf } from "./health.ts";
import { affectsAvailability, sampleProxies } from "./reachability.ts";

/** A fault that lasts until {@link Cluster.heal} ends it. */
export interface InjectedFault {
  /** The processes that it affects. Empty if it found no target, such as a node that was already down. */
  readonly targets: readonly string[];
  /**
   * The low-level simulator faults, such as crashes and partitions, that make up this fault, keyed by the generated
   * names under which they are injected and recorded.
   */
  readonly parts: ReadonlyMap<string, Fault>;
}

/** A simulated cluster that is controlled from code. It is deterministic: the same calls give the same run. */
export class Cluster {
  /** The simulator, for everything that this class has no method for. */
  readonly world: World<ClusterTypes>;
  /**
   * The ids of the kube-proxy processes whose rules {@link health} reads: all proxies in a small cluster, and a sample
   * in a large one.
   */
  readonly proxies: ReadonlySet<string>;
  /** Listeners for the answers of kubectl. The id is the one that {@link kubectl} has returned. */
  readonly onAnswer = new Set<(id: RequestId, response: KubectlResponse) => void>();
  /**
   * A counter that grows with each injected or healed fault. After the first call of {@link runToChange}, it also grows
   * when pods, nodes, endpoints, proxy rules or containers change.
   */
  changes = 0;
  readonly #scenario: ClusterScenario;
  readonly #input: InputChannel;
  readonly #faults = new Set<InjectedFault>();
  #faultNumber = 0;
  #observers: readonly Observer<ClusterTypes>[] = [];
  #countsChanges = false;
  #stopsAtChange = false;

  /**
   * Creates a cluster from a scenario; most callers should use `startCluster` instead. Throws if the scenario is
   * inconsistent.
   *
   * @param world a running world of this scenario, which keeps its observers until {@link observe} is called
   * @param input applies commands and faults, and may record them
   */
  constructor(scenario: ClusterScenario, world?: World<ClusterTypes>, input: InputChannel = new DirectInput()) {
    if (world === undefined) refuseContradictions(scenario);
    this.#scenario = scenario;
    this.#input = input;
    this.world = world ?? startWorld(scenario, clusterSystem(scenario.system));
    this.proxies = sampleProxies(this.world.processes);
    if (world === undefined) this.observe([]);
  }

  /**
   * Returns an independent cluster in the same state, at little cost. It has no observers or listeners yet. Active
   * faults stay active in the copy, and cannot be healed there.
   */
  copy(): Cluster {
    const copy = new Cluster(this.#scenario, this.world.copy(), this.#input.copy());
    for (const fault of this.#faults) copy.#faults.add(fault);
    copy.#faultNumber = this.#faultNumber;
    copy.observe([]);
    return copy;
  }

  /**
   * Replaces the caller's observers. Use this method instead of `world.observe`, which would also remove the observers
   * through which this class sees kubectl's answers and changes.
   */
  observe(observers: readonly Observer<ClusterTypes>[]): void {
    this.#observers = observers;
    const answers: Observer<ClusterTypes> = {
      onReply: (process, id, response) => {
        if (process.id === KUBECTL) for (const listener of this.onAnswer) listener(id, response as KubectlResponse);
      },
    };
    const changes: Observer<ClusterTypes> = {
      concerns: { changes: ["caches", "kernel", "containers"] },
      onStep: ({ id }, before, after) => {
        if (after.kind === "proxy" ? this.proxies.has(id) : affectsAvailability(before, after)) this.markChanged();
      },
    };
    this.world.observe([answers, ...(this.#countsChanges ? [changes] : []), ...observers]);
  }

  // ---- Time

  /** Milliseconds since the start. */
  get nowMs(): number {
    return this.world.now / 1000;
  }

  /** The calendar time of the control plane, in microseconds since 2026 began. */
  get wallUs(): Micros {
    return this.world.processes[0]!.clock.read(this.world.now).wall;
  }

  /** Advances time. */
  run(ms: number): void {
    this.runTo(this.world.now + msToUs(ms));
  }

  /** Runs until the condition holds. Returns false if it does not hold within the time limit. */
  runUntil(condition: () => boolean, limitMs: number, everyMs = 100): boolean {
    const end = this.nowMs + limitMs;
    while (!condition()) {
      if (this.nowMs >= end) return false;
      this.run(everyMs);
    }
    return true;
  }

  /** Advances to a time in microseconds. Returns false if it has stopped earlier, after `eventsMax` events. */
  runTo(untilUs: Micros, eventsMax = Number.POSITIVE_INFINITY): boolean {
    const { world } = this;
    const limit = world.eventsMax;
    world.eventsMax = Math.min(limit, world.events + eventsMax);
    world.run(untilUs);
    world.eventsMax = limit;
    return world.now >= untilUs;
  }

  /** Like {@link runTo}, but stops as soon as pods, nodes, endpoints, rules of proxies or containers change. */
  runToChange(untilUs: Micros, eventsMax?: number): void {
    if (!this.#countsChanges) {
      this.#countsChanges = true;
      this.observe(this.#observers);
    }
    this.#stopsAtChange = true;
    this.runTo(untilUs, eventsMax);
    this.#stopsAtChange = this.world.stopped = false;
  }

  /** Reports a change that an observer or listener has detected itself, so that {@link runToChange} stops. */
  markChanged(): void {
    this.changes++;
    if (this.#stopsAtChange) this.world.stopped = true;
  }

  // ---- kubectl

  /** The number of kubectl commands that can be in progress at the same time. */
  get sessions(): number {
    return this.#scenario.system.config.kubectl.sessions;
  }

  /**
   * Gives kubectl a command, which takes effect as time passes. Observers and {@link onAnswer} get the answer under
   * the id that this returns. Throws if the command is invalid.
   */
  kubectl(command: KubectlCommand): RequestId {
    const operation = decode(OperationSchema, command, "a command for kubectl");
    if (this.#input.isOnlyClient) refuseContradictions({ ...this.#scenario, workload: [operation] });
    return this.#input.send(this.world, { kind: "command", operation }, command);
  }

  /**
   * Runs a command line of kubectl, such as `rollout status deployment/web`, and advances time until it ends.
   * `isError` is set if it fails, or has not ended within `limitMs`. `files` has the texts that `-f` may name.
   */
  exec(
    line: string,
    { limitMs = 600_000, files = {} }: { readonly limitMs?: number; readonly files?: Record<string, string> } = {},
  ): { readonly output: string; readonly isError: boolean } {
    const terminal = new KubectlConsole(this, (path) => (Object.hasOwn(files, path) ? files[path]! : null));
    terminal.begin(0, line);
    if (!this.runUntil(() => terminal.hasEnded(0), limitMs)) terminal.refuse(0, `error: no end within ${limitMs} ms`);
    terminal.close();
    const printed = terminal.taken();
    const output = printed.flatMap(({ text }) => text || []).join("\n");
    return { output, isError: printed.some(({ isError }) => isError) };
  }

  // ---- Faults

  /**
   * Injects a fault now, for example `inject("nodeLost", { node: "node-1" })`. It lasts until it is healed.
   *
   * @throws UnknownTargetError if the cluster has no such node, zone or process
   */
  inject<Kind extends keyof ClusterFaults>(kind: Kind, fields: ClusterFaults[Kind]): InjectedFault {
    return this.injectSimulated(simulatorFaultsOf(this, kind, fields));
  }

  /**
   * Injects low-level simulator faults, such as crashes and partitions, immediately, and returns one handle that heals
   * them together. Their own start times and durations are ignored: they last until they are healed.
   */
  injectSimulated(faults: readonly Fault[]): InjectedFault {
    const parts = new Map(faults.map((fault) => [`fault/${++this.#faultNumber}`, fault]));
    for (const [name, fault] of parts) this.#input.send(this.world, { kind: "fault", name, fault });
    const targets = [...parts.keys()].flatMap((name) => namedFaultsOf(this.world).struck(name)?.targets ?? []);
    const injected = { targets: [...new Set(targets)], parts };
    this.#faults.add(injected);
    this.changes++;
    return injected;
  }

  /** Ends a fault, or all of them. Does nothing for a fault that has ended. */
  heal(fault?: InjectedFault): void {
    for (const one of this.faults.filter((active) => fault === undefined || active === fault)) {
      for (const name of one.parts.keys()) {
        if (!namedFaultsOf(this.world).has(name)) throw new Error("a copy cannot heal a fault of its original");
        this.#input.send(this.world, { kind: "heal", name });
      }
      this.#faults.delete(one);
      this.changes++;
    }
  }

  /** The faults that have not been healed. */
  get faults(): readonly InjectedFault[] {
    return [...this.#faults];
  }

  /** The hosts that have no power, or are cut off from all others. */
  get lost(): Set<string> {
    const { processes } = this.world;
    const lost = new Set(processes.filter(({ hasPower }) => !hasPower).map(({ host }) => host));
    for (const { parts, targets } of this.#faults) {
      if (![...parts.values()].some((part) => part.kind === "partition" && part.direction === "both")) continue;
      const host = processes.find(({ id }) => id === targets[0])?.host;
      if (host !== undefined && processes.every((one) => targets.includes(one.id) === (one.host === host)))
        lost.add(host);
    }
    return lost;
  }

  // ---- State

  /** The objects of a resource, such as `pods`, as the most recent API server has them, or else the store. */
  objects<O extends KubeObject>(resource: string): readonly O[] {
    return currentObjects<O>(this.world.processes, resource);
  }

  /**
   * Reports the true state of nodes, pods, services, workloads and the control plane. Unlike {@link objects}, it shows
   * immediately that the pods of a lost node answer no requests.
   *
   * @param balancers the state of the load balancers, kept between reports. By default, load balancers notice every
   *   change immediately
   */
  health(balancers = new LoadBalancers()): ClusterHealth {
    const masters = controlPlaneSummary(this.world.processes);
    return { ...summarizeCluster(this, balancers), workloads: workloadsOf(this), masters };
  }

  /**
   * Returns all commands and faults so far as the content of a scenario file, whose replay goes through the same
   * events. Calls of `world` are not recorded. Throws unless the cluster was started with `record`.
   */
  recording(): ReturnType<ScenarioLog["scenarioAt"]> {
    if (!(this.#input instanceof ScenarioLog)) throw new Error("the cluster was not started with { record: true }");
    return this.#input.scenarioAt(this.nowMs);
  }
}

/** Starts the processes of a system with the seed, network, disks and clocks of a scenario. */
export function startWorld(
  { seed, network, disk, clock }: Pick<ClusterScenario, "seed" | "network" | "disk" | "clock">,
  system: System<ClusterTypes>,
): World<ClusterTypes> {
  const world = new World(system, { seed, network, disk, clock, faultKinds: FAULT_KINDS });
  world.start();
  return world;
}

function refuseContradictions(scenario: ClusterScenario): void {
  const found = findScenarioError(scenario);
  if (found !== null) throw new InvalidInputError(renderPath(found.path), found.message);
}
