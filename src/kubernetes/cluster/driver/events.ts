import type { ClusterTypes } from "../../../../models/cluster/types.ts";
import type { MachineTypes, ProcessId, RequestId } from "../../../../models/kernel/index.ts";
import { requestId } from "../../../engine/harness/run/run.ts";
import { type ActiveFault, armFaultPoint, type Fault, FaultInjector } from "../../../engine/simulator/faults.ts";
import type { World } from "../../../engine/simulator/world.ts";
import type { ClusterOperation } from "../scenario/operations.ts";
import { resolveLookups } from "../system/lookups.ts";
import { KUBECTL } from "../system/process-ids.ts";
import { commandOf, type KubectlCommand, performOperation } from "../system/requests.ts";

/**
 * An action on a simulated cluster from outside: a command, the injection of a named fault, or the healing of such a
 * fault.
 */
export type ClusterEvent =
  | { readonly kind: "command"; readonly operation: ClusterOperation }
  | { readonly kind: "fault"; readonly name: string; readonly fault: Fault }
  | { readonly kind: "heal"; readonly name: string };

/**
 * Applies a command, a fault or a heal to a simulated cluster, live or in a replay. `index` is a command's position in
 * the workload of the recording.
 */
export function applyClusterEvent(world: World<ClusterTypes>, event: ClusterEvent, index: number): void {
  if (event.kind === "command") performOperation(world, event.operation, index);
  else if (event.kind === "fault") namedFaultsOf(world).begin(event.name, event.fault);
  else namedFaultsOf(world).end(event.name);
}

/** The channel through which commands and faults reach a cluster. */
export interface InputChannel {
  /**
   * Whether this channel is the cluster's only client. If not, other clients can add nodes and resources, so the names
   * in a command cannot be validated against the scenario.
   */
  readonly isOnlyClient: boolean;
  /**
   * Carries out an event. For a command, returns the id of the request.
   *
   * @param written the command without its defaults
   */
  send(world: World<ClusterTypes>, event: ClusterEvent, written?: KubectlCommand): RequestId;
  copy(): InputChannel;
}

/** Carries out events at once, and records nothing. */
export class DirectInput implements InputChannel {
  readonly isOnlyClient = true;
  commands = 0;

  send(world: World<ClusterTypes>, event: ClusterEvent): RequestId {
    if (event.kind !== "command") {
      applyClusterEvent(world, event, 0);
      return "";
    }
    const id = `command-${++this.commands}`;
    const command = commandOf(resolveLookups(event.operation, world.processes));
    world.request(KUBECTL, id, { session: event.operation.session, command });
    return id;
  }

  copy(): DirectInput {
    return Object.assign(new DirectInput(), this);
  }
}

/**
 * An input channel that applies events reproducibly, and records them as a scenario that replays them. Each event takes
 * one microsecond of simulated time.
 */
export class ScenarioLog implements InputChannel {
  readonly isOnlyClient = true;
  readonly #initial: object;
  #workload: readonly (KubectlCommand & { readonly atMs: number })[] = [];
  /** The recorded faults by name, with the time at which each was healed. `toMs` is null while the fault is active. */
  #faults = new Map<string, { readonly fault: Fault; readonly toMs: number | null }>();

  /** @param initial the other fields of the scenario, such as `suite` and `system` */
  constructor(initial: object) {
    this.#initial = initial;
  }

  send(world: World<ClusterTypes>, event: ClusterEvent, written?: KubectlCommand): RequestId {
    // A replay times the end of a fault from its beginning, and has no end for a fault that found no target.
    if (event.kind === "fault" && (event.fault.on !== undefined || durationField(event.fault) === null))
      throw new Error(`a recording cannot have a fault that waits for a point or has no duration: ${event.fault.kind}`);
    if (event.kind === "heal" && namedFaultsOf(world).struck(event.name) === null) return "";
    // At a microsecond at which nothing else is due, a replay has the event at the same place among all events.
    while (world.runOne(world.now + 1));
    const index = this.#workload.length;
    const atMs = world.act(() => applyClusterEvent(world, event, index)) / 1000;
    world.run(world.now);
    if (event.kind === "command") this.#workload = [...this.#workload, { ...written!, atMs }];
    else {
      const fault = event.kind === "fault" ? { ...event.fault, atMs } : this.#faults.get(event.name)!.fault;
      this.#faults.set(event.name, { fault, toMs: namedFaultsOf(world).struck(event.name) === null ? atMs : null });
    }
    return requestId(index, 0);
  }

  copy(): ScenarioLog {
    const copy = new ScenarioLog(this.#initial);
    copy.#workload = this.#workload;
    copy.#faults = new Map(this.#faults);
    return copy;
  }

  /**
   * Returns the commands and faults recorded so far as a replayable scenario whose fault (chaos) phase lasts until
   * `nowMs`. Faults that are still active end when that phase does.
   */
  scenarioAt(nowMs: number) {
    const faults = [...this.#faults.values()].map(({ fault, toMs }): Fault => {
      // Rounding removes what floating point adds below a microsecond.
      const ms = Math.round(((toMs ?? nowMs + 1) - fault.atMs) * 1000) / 1000;
      return { ...fault, [durationField(fault)!]: ms };
    });
    return { ...this.#initial, phases: { chaosMs: nowMs, settleMs: 600_000 }, workload: this.#workload, faults };
  }
}

function durationField(fault: Fault): "downMs" | "durationMs" | null {
  return "downMs" in fault ? "downMs" : "durationMs" in fault ? "durationMs" : null;
}

/**
 * The named faults of a world. A fault is injected either immediately or when its fault point is reached, and stays
 * active until it is ended.
 */
export class NamedFault<T extends MachineTypes = MachineTypes> {
  readonly #world: World<T>;
  readonly #injector: FaultInjector<T>;
  /**
   * The injected fault for each name. Null if the fault is still waiting for its fault point, or has found no target.
   */
  readonly #faults = new Map<string, ActiveFault | null>();

  constructor(world: World<T>) {
    this.#world = world;
    this.#injector = new FaultInjector(world);
  }

  begin(name: string, fault: Fault): void {
    this.end(name);
    this.#faults.set(name, null);
    const inject = (self: ProcessId | null) => {
      // The fault may have been ended while it was waiting for its fault point.
      if (this.#faults.get(name) === null) this.#faults.set(name, this.#injector.strike(fault, self));
    };
    if (fault.on === undefined) inject(null);
    else armFaultPoint(this.#world, fault.on, inject);
  }

  end(name: string): void {
    this.#faults.get(name)?.end();
    this.#faults.delete(name);
  }

  has(name: string): boolean {
    return this.#faults.has(name);
  }

  /**
   * Returns the injected fault of this name, with its targets. Returns null if it has not affected any target so far.
   */
  struck(name: string): ActiveFault | null {
    return this.#faults.get(name) ?? null;
  }
}

const NAMED_FAULTS = new WeakMap<object, unknown>();

export function namedFaultsOf<T extends MachineTypes>(world: World<T>): NamedFault<T> {
  return NAMED_FAULTS.getOrInsertComputed(world, () => new NamedFault(world)) as NamedFault<T>;
}
