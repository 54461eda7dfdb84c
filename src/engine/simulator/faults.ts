import type { MachineTypes, ProcessId } from "../../../models/kernel/index.ts";
import { injectConnectionFault } from "./connection-faults.ts";
import { STAY_DOWN } from "./failures.ts";
import type { FaultPointSpec } from "./fault-fields.ts";
import {
  affectsHost,
  cutLink,
  type DeploymentFault,
  type Fault,
  type FaultTargets,
  type HealFault,
  healAll,
  injectLinkFault,
  injectProcessFault,
  networkLinks,
  type ProcessFault,
  stopsTarget,
} from "./fault-kinds.ts";
import { needsCall } from "./fault-tally.ts";
import { Supervisor } from "./supervisor.ts";
import type { World } from "./world.ts";

export type { FaultPointSpec } from "./fault-fields.ts";
export { FAULT_KINDS, type Fault, type FaultTargets } from "./fault-kinds.ts";

/**
 * How long an instantaneous fault counts as active for coverage, which records the branches of the models that are
 * taken during each kind of fault. See {@link RuleCoverage}.
 */
const MOMENT_MS = 1000;

/** A fault that lasts until its `end` is called. */
export interface ActiveFault extends FaultTargets {
  end(): void;
}

/** Injects the faults of a scenario into a world, and heals them. */
export class FaultInjector<T extends MachineTypes> {
  readonly #world: World<T>;
  readonly #active = new Set<HealFault>();
  #healed = false;
  /** For each scheduled fault whose time or point has come, by its index: whether it has found a target. */
  readonly attempts = new Map<number, boolean>();
  /** The indexes of the names in `stayDown` whose processes the heal has restarted anyway. */
  readonly refusedLosses: number[] = [];
  readonly supervisor: Supervisor<T>;

  constructor(world: World<T>) {
    this.#world = world;
    this.supervisor = new Supervisor(world);
  }

  /** Schedules the injection of each fault at its time. */
  schedule(faults: readonly Fault[]): void {
    const world = this.#world;
    for (const [index, fault] of faults.entries()) {
      const { on, atMs } = fault;
      const inject = (self: string | null) => this.#injectAndScheduleEnd(fault, index, self);
      const begin = () => (on === undefined ? inject(null) : armFaultPoint(world, on, inject, victimOf(fault)));
      // A program creates its files in its first step, which comes before the actions of time 0.
      const awaitsFirstCalls = atMs === 0 && on?.effect === "persist" && on.detail !== undefined;
      if (awaitsFirstCalls && world.system.storage !== undefined) begin();
      else world.schedule(world.originUs + Math.round(atMs * 1000), begin);
    }
  }

  /**
   * Ends all faults and restarts all processes that are down.
   *
   * @param stayDown processes that stay down permanently, but only as many as the system must tolerate losing
   * @param stayApart processes that keep running but stay partitioned from all others permanently, with the same limit
   */
  heal(stayDown: readonly string[], stayApart: readonly string[] = []): void {
    const world = this.#world;
    this.#healed = true;
    world.network.calm = true;
    world.points.disarmAll();
    this.supervisor.resetBackoffs();
    const hasAssumptions = world.system.failures !== undefined;
    const byName = stayDown.map((name) => world.resolveAll(name));
    const named = byName.flat();
    // A process that is down already has missed more, so its loss is the harder test.
    if (hasAssumptions) named.sort((a, b) => Number(a.status === "up") - Number(b.status === "up"));
    for (const { id, status } of named) if (status !== "dead" && world.mayLose(id)) world.abandon(id);
    for (const [index, processes] of byName.entries())
      if (!processes.some(({ status }) => status === "dead")) this.refusedLosses.push(index);
    for (const { id, status } of stayApart.flatMap((name) => world.resolveAll(name)))
      if (status !== "dead" && world.mayLose(id)) this.#keepApart(id);
    for (const heal of [...this.#active]) heal();
    for (const { id } of world.processes) world.boot(id);
    if (hasAssumptions && world.processes.some(({ status }) => status === "dead")) world.countFault(STAY_DOWN);
  }

  #keepApart(id: ProcessId): void {
    const world = this.#world;
    const others = world.processes.map((other) => other.id);
    for (const link of [...networkLinks(world, [id], others), ...networkLinks(world, others, [id])])
      cutLink(world)(link);
    world.keepApart(id);
  }

  #injectAndScheduleEnd(fault: Fault, index: number, self: string | null): void {
    const active = this.strike(fault, self);
    this.attempts.set(index, active !== null);
    if (active !== null && !("graceMs" in fault))
      this.#world.schedule(this.#world.now + Math.round((durationMsOf(fault) ?? MOMENT_MS) * 1000), active.end);
  }

  /**
   * Injects a fault immediately. Returns null if the fault finds no target.
   *
   * @param self the process that the target name `self` refers to
   */
  strike(fault: Fault, self: string | null): ActiveFault | null {
    if (this.#healed) return null;
    const world = this.#world;
    const injected = this.#inject(fault, self, () => end());
    if (injected === null) {
      world.tellFaultMissed(fault.kind);
      return null;
    }
    const { affected, heal } = injected;
    const waiting = { kind: fault.kind, targets: affected.targets };
    if (needsCall(fault)) world.faultTally.waiting.add(waiting);
    world.faultBegins(fault.kind, !needsCall(fault));
    const end = () => {
      if (!this.#active.delete(end)) return;
      world.faultTally.waiting.delete(waiting);
      world.faultEnds(fault.kind);
      world.tell(() => `fault ${fault.kind} ends`, { kind: "faultEnds", fault, ...affected });
      heal();
    };
    this.#active.add(end);
    return { targets: affected.targets, others: affected.others, end };
  }

  /** @param onDone is called when a deployment has ended by itself */
  #inject(fault: Fault, self: string | null, onDone: () => void) {
    const affected = this.#targetsOf(fault, self);
    if ("connection" in fault) return injectConnectionFault(this.#world, fault, affected.targets);
    const heal =
      "graceMs" in fault
        ? this.#deploy(fault, affected, onDone)
        : "target" in fault
          ? this.#injectIntoTargets(fault, affected.targets)
          : injectLinkFault(this.#world, fault, affected, (name) => this.#resolve(name, self));
    return heal === null ? null : { affected, heal };
  }

  #targetsOf(fault: Fault, self: string | null): FaultTargets {
    const all = (names: readonly string[]) => [...new Set(names.flatMap((name) => this.#resolve(name, self)))];
    if ("target" in fault) return { targets: all([fault.target]), others: [] };
    if ("from" in fault) return { targets: all([fault.from]), others: all([fault.to]) };
    if ("order" in fault) return { targets: all(fault.order), others: [] };
    if ("groups" in fault) return { targets: all(fault.groups.flat()), others: [] };
    if (!("side" in fault)) return { targets: [], others: [] };
    const targets = all(fault.side);
    const apart = [...targets, ...(this.#world.system.supervision?.setup?.jobs ?? [])];
    return { targets, others: this.#world.processes.map(({ id }) => id).filter((id) => !apart.includes(id)) };
  }

  #deploy(fault: DeploymentFault, affected: FaultTargets, onDone: () => void): HealFault | null {
    const { targets } = affected;
    if (!targets.some((id) => this.#world.mayStop(id))) return null;
    this.#world.tellFault(() => `fault ${fault.kind} is injected into ${targets.join(" ")}`, fault, affected);
    return this.supervisor.deploy(fault, targets, onDone);
  }

  /**
   * Injects a fault into each target. A fault that affects a whole host is injected only into the first target to which
   * it applies.
   */
  #injectIntoTargets(fault: ProcessFault, targets: readonly ProcessId[]): HealFault | null {
    const heals: HealFault[] = [];
    for (const target of targets) {
      if (stopsTarget(fault) && !this.#world.mayStop(target)) continue;
      const affected = { targets: [target], others: [] };
      this.#world.tellFault(() => `fault ${fault.kind} is injected into ${target}`, fault, affected);
      const heal = injectProcessFault(this.#world, target, fault);
      if (heal === null) continue;
      heals.push(heal);
      if (affectsHost(fault)) break;
    }
    return heals.length === 0 ? null : healAll(heals);
  }

  #resolve(name: string, self: string | null): readonly string[] {
    if (name === "self") return self === null ? [] : [self];
    return this.#world.resolveAll(name).map(({ id }) => id);
  }
}

/** Returns the target that a fault ends at once, if it has one. */
function victimOf(fault: Fault): string | undefined {
  return "downMs" in fault && !("graceMs" in fault) ? fault.target : undefined;
}

/** The time from the injection of a fault to its end; null for a kind without a duration. */
export function durationMsOf(fault: Fault): number | null {
  return "downMs" in fault ? fault.downMs : "durationMs" in fault ? fault.durationMs : null;
}

/**
 * Arms a fault point, so that `fire` is called when a process reaches it. Does nothing if the point names a process
 * that does not exist.
 */
export function armFaultPoint<T extends MachineTypes>(
  world: World<T>,
  on: FaultPointSpec,
  fire: (process: string) => void,
  victim?: string,
): void {
  const process = on.process === undefined ? null : world.resolve(on.process);
  if (on.process !== undefined && process === null) return;
  const { effect, detail = null, words, nth, edge } = on;
  const except = on.except === undefined ? undefined : world.resolve(on.except)?.id;
  world.points.arm({ process: process?.id ?? null, except, effect, detail, words, nth, edge, victim, fire });
}
