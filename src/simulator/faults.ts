import type { MachineTypes, Micros, ProcessId } from "../../models/kernel/index.ts";
import type { FaultPointSpec } from "./fault-fields.ts";
import {
  affectsHost,
  cutLink,
  type Fault,
  type FaultTargets,
  type HealFault,
  injectLinkFault,
  injectProcessFault,
  networkLinks,
  type ProcessFault,
} from "./fault-kinds.ts";
import type { World } from "./world.ts";

export type { FaultPointSpec } from "./fault-fields.ts";
export { FAULT_KINDS, type Fault, type FaultTargets } from "./fault-kinds.ts";

/** How long a fault without a duration counts as active in {@link RuleCoverage}. */
const MOMENT_MS = 1000;

/** A fault that lasts until its `end` is called. */
export interface ActiveFault extends FaultTargets {
  end(): void;
}

/** Lets the faults of a scenario strike a world, and heals them. */
export class FaultInjector<T extends MachineTypes> {
  readonly #world: World<T>;
  readonly #active = new Set<HealFault>();
  #healed = false;
  /** How many faults struck, by kind. A fault without a target to strike does not count. */
  readonly struck = new Map<Fault["kind"], number>();

  constructor(world: World<T>) {
    this.#world = world;
  }

  /** Puts the faults on the agenda. */
  schedule(faults: readonly Fault[]): void {
    for (const fault of faults)
      this.#world.schedule(Math.round(fault.atMs * 1000), () => {
        if (fault.on === undefined) this.#strikeForAWhile(fault, null);
        else armFaultPoint(this.#world, fault.on, (self) => this.#strikeForAWhile(fault, self));
      });
  }

  /**
   * Ends all faults and starts all processes.
   *
   * @param stayDown processes that stay down for good, as long as the system must survive their loss
   * @param stayApart processes that run and stay cut off from all others for good, under the same condition
   */
  heal(stayDown: readonly string[], stayApart: readonly string[] = []): void {
    const world = this.#world;
    this.#healed = true;
    world.network.calm = true;
    world.points.disarmAll();
    for (const { id, status } of stayDown.flatMap((name) => world.resolveAll(name)))
      if (status !== "dead" && world.mayLose(id)) world.abandon(id);
    for (const { id, status } of stayApart.flatMap((name) => world.resolveAll(name)))
      if (status !== "dead" && world.mayLose(id)) this.#keepApart(id);
    for (const undo of [...this.#active]) undo();
    for (const { id } of world.processes) world.boot(id);
  }

  #keepApart(id: ProcessId): void {
    const world = this.#world;
    const others = world.processes.map((other) => other.id);
    for (const link of [...networkLinks(world, [id], others), ...networkLinks(world, others, [id])])
      cutLink(world)(link);
    world.keepApart(id);
  }

  #strikeForAWhile(fault: Fault, self: string | null): void {
    const strike = this.strike(fault, self);
    if (strike !== null) this.#world.schedule(this.#world.now + durationUs(fault), strike.end);
  }

  /**
   * Lets a fault strike now. Null: it finds nothing to strike.
   *
   * @param self the process that the fault may name as `self`
   */
  strike(fault: Fault, self: string | null): ActiveFault | null {
    if (this.#healed) return null;
    const world = this.#world;
    const struck = this.#struckBy(fault, self);
    const undo =
      "target" in fault
        ? this.#strikeTargets(fault, struck.targets)
        : injectLinkFault(world, fault, struck, (name) => this.#resolve(name, self));
    if (undo === null) {
      world.tell(() => `fault ${fault.kind} finds nothing to strike`);
      return null;
    }
    this.struck.set(fault.kind, (this.struck.get(fault.kind) ?? 0) + 1);
    world.faultBegins(fault.kind);
    const end = () => {
      if (!this.#active.delete(end)) return;
      world.faultEnds(fault.kind);
      world.tell(() => `fault ${fault.kind} ends`, { kind: "faultEnds", fault, ...struck });
      undo();
    };
    this.#active.add(end);
    return { targets: struck.targets, others: struck.others, end };
  }

  #struckBy(fault: Fault, self: string | null): FaultTargets {
    const all = (names: readonly string[]) => [...new Set(names.flatMap((name) => this.#resolve(name, self)))];
    if ("target" in fault) return { targets: all([fault.target]), others: [] };
    if ("from" in fault) return { targets: all([fault.from]), others: all([fault.to]) };
    if ("groups" in fault) return { targets: all(fault.groups.flat()), others: [] };
    if (!("side" in fault)) return { targets: [], others: [] };
    const targets = all(fault.side);
    return { targets, others: this.#world.processes.map(({ id }) => id).filter((id) => !targets.includes(id)) };
  }

  /** Strikes each target; a fault of a whole host only the first that it can strike. */
  #strikeTargets(fault: ProcessFault, targets: readonly ProcessId[]): HealFault | null {
    const undos: HealFault[] = [];
    for (const target of targets) {
      const what = { kind: "fault", fault, targets: [target], others: [] } as const;
      this.#world.tell(() => `fault ${fault.kind} strikes ${target}`, what);
      const undo = injectProcessFault(this.#world, target, fault);
      if (undo === null) continue;
      undos.push(undo);
      if (affectsHost(fault)) break;
    }
    if (undos.length === 0) return null;
    return () => {
      for (const undo of undos) undo();
    };
  }

  #resolve(name: string, self: string | null): readonly string[] {
    if (name === "self") return self === null ? [] : [self];
    return this.#world.resolveAll(name).map(({ id }) => id);
  }
}

function durationUs(fault: Fault): Micros {
  const durationMs = "downMs" in fault ? fault.downMs : "durationMs" in fault ? fault.durationMs : MOMENT_MS;
  return Math.round(durationMs * 1000);
}

/** Waits for a point. Does nothing if the point names a process that does not exist. */
export function armFaultPoint<T extends MachineTypes>(
  world: World<T>,
  on: FaultPointSpec,
  fire: (process: string) => void,
): void {
  const process = on.process === undefined ? null : world.resolve(on.process);
  if (on.process !== undefined && process === null) return;
  const { effect, detail = null, nth, edge } = on;
  world.points.arm({ process: process?.id ?? null, effect, detail, nth, edge, fire });
}
