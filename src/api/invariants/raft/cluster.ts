/** Reads the members of a user's Raft once per step, for all Raft properties of a run. */
import type { Input, MachineTypes } from "../../../../models/kernel/index.ts";
import type { RaftTypes } from "../../../../models/raft/types.ts";
import type { MemberState, RaftProperty } from "../../../../properties/raft/raft-property.ts";
import type { Monitor, MonitorContext, Property } from "../../../engine/checkers/property.ts";
import type { ProcessView } from "../../../engine/simulator/system.ts";
import { ObservedMember } from "./member.ts";
import type { CheckedStatus, RaftReader } from "./status.ts";

/**
 * The callbacks of a monitor that observes Raft members. A process start is reported as a boot in a blank state,
 * followed by a step.
 */
export interface MemberMonitor<T extends MachineTypes> extends Pick<Monitor<T>, "pending" | "exemptions"> {
  onBoot?(member: ObservedMember<T>): void;
  onChange?(member: ObservedMember<T>, before: MemberState): void;
  /** Called after `onChange`, and also if only other parts of the status may have changed. */
  onStatus?(member: ObservedMember<T>, status: CheckedStatus, previous: ObservedMember<T>["reported"]): void;
}

/** A property of a user's Raft implementation. */
export interface MemberProperty extends Omit<RaftProperty, "monitor"> {
  monitor<T extends MachineTypes>(members: readonly ObservedMember<T>[], context: MonitorContext<T>): MemberMonitor<T>;
}

/**
 * Adapts a property of the built-in Raft model to a user's Raft. The property must read only the fields that
 * {@link ObservedMember} has, and no inputs.
 */
export function fromModel(property: RaftProperty): MemberProperty {
  return {
    ...property,
    monitor(members, context) {
      const monitor = property.monitor({ ...context, processes: members.map(({ view }) => view) });
      return {
        onBoot: ({ view }) => monitor.onBoot?.(view),
        onChange: ({ view, state }, before) => monitor.onStep?.(view, before, state, NO_INPUT),
      };
    },
  };
}

const NO_INPUT: Input<RaftTypes<unknown>> = { kind: "timer", name: "", now: 0, wall: 0 };

/**
 * Converts member properties into properties for the simulator. In each run, the first one reads the members and passes
 * the changes to all of them.
 */
export function observeRaft<T extends MachineTypes>(
  reader: RaftReader<T>,
  properties: readonly MemberProperty[],
): readonly Property<T>[] {
  // Identify a run by its first process, because each monitor of a program gets its own array of the same processes.
  const byFirstProcess = new WeakMap<object, ObservedCluster<T>>();
  return properties.map((property) => ({
    ...property,
    monitor(context) {
      const key = context.processes[0] ?? context;
      const known = byFirstProcess.get(key);
      const cluster = known ?? new ObservedCluster(reader, context.processes);
      byFirstProcess.set(key, cluster);
      const monitor = property.monitor(cluster.members, context);
      cluster.monitors.push(monitor);
      const { pending, exemptions } = monitor;
      return {
        ...(known === undefined && cluster.hooks),
        ...(pending && { pending }),
        ...(exemptions && { exemptions }),
      };
    },
  }));
}

class ObservedCluster<T extends MachineTypes> {
  readonly members: ObservedMember<T>[] = [];
  readonly monitors: MemberMonitor<T>[] = [];
  readonly #reader: RaftReader<T>;
  /** The observed member for each process. A program's services are not included. */
  readonly #byProcess: ReadonlyMap<ProcessView<T>, ObservedMember<T>>;

  constructor(reader: RaftReader<T>, processes: readonly ProcessView<T>[]) {
    this.#reader = reader;
    for (const process of processes) this.members.push(new ObservedMember(process, this.members));
    this.#byProcess = new Map(this.members.map((member) => [member.process, member]));
  }

  readonly hooks: Monitor<T> = {
    onBoot: (process) => {
      const member = this.#byProcess.get(process);
      if (member === undefined) return;
      member.restart();
      for (const monitor of this.monitors) monitor.onBoot?.(member);
      this.#observe(member, true);
    },
    onStep: (process, before, after) => {
      const member = this.#byProcess.get(process);
      if (member !== undefined) this.#observe(member, before !== after || !member.reported);
    },
  };

  #observe(member: ObservedMember<T>, mustRead: boolean): void {
    const { state: before, reported: previous } = member;
    member.update(mustRead ? this.#reader.read(member.process) : member.reported);
    if (member.state !== before) for (const monitor of this.monitors) monitor.onChange?.(member, before);
    const { reported } = member;
    if (reported && (reported !== previous || member.state !== before))
      for (const monitor of this.monitors) monitor.onStatus?.(member, reported, previous);
  }
}
