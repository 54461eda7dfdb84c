/** Enforces the machine contract on users' machines. */

import type { MachineTypes } from "../../../models/kernel/index.ts";
import type { Monitor, Property } from "../../engine/checkers/property.ts";
import type { Picker } from "../../engine/simulator/choices.ts";
import { hashData } from "../../engine/simulator/hash.ts";
import { isInScope } from "../../engine/simulator/scope/index.ts";
import type { System } from "../../engine/simulator/system.ts";
import { beginAudit } from "./audit.ts";
import type { Chunks } from "./chunk-types.ts";
import { hashWithChunks } from "./chunked-hash.ts";
import { GuardedMachine, guardOf, Shared, type Subject } from "./guard.ts";
import { contentsOf, isReference, pathTo, referrersIn, shapeOf } from "./objects.ts";
import { contractError } from "./places.ts";
import type { UserProcess } from "./processes.ts";
import { installTraps } from "./traps.ts";

export { GuardedMachine } from "./guard.ts";

const noProcessThrows: Property<MachineTypes> = {
  id: "no process throws",
  isImplicit: true,
  kind: "always",
  source: "an uncaught error ends a process",
  dependsOn: "state",
  monitor({ processes, violate }) {
    const guard = guardOf(processes[0]);
    return guard === null ? {} : watchFailures(guard, (failure) => violate(failure, { isException: true }));
  },
};

const everyStepReturns: Property<MachineTypes> = {
  id: "every step returns",
  isImplicit: true,
  kind: "always",
  source: "an endless loop blocks a process",
  dependsOn: "state",
  monitor({ processes, violate }) {
    const guard = guardOf(processes[0]);
    if (guard === null) return {};
    guard.shared.onEndless = (failure) => violate(failure, { isException: true, isEndless: true });
    // The hooks of `noProcessThrows` serve both properties, which saves a call after every step.
    return guard.shared.onDiskFailure === null ? watchFailures(guard, () => {}) : {};
  },
};

function watchFailures(
  guard: GuardedMachine<MachineTypes>,
  onException: (failure: string) => void,
): Monitor<MachineTypes> {
  const { shared } = guard;
  const check = () => {
    const failure = guard.takeFailure();
    if (failure === null) return;
    if (shared.isEndless && shared.onEndless !== null) shared.onEndless(failure);
    else onException(failure);
  };
  shared.onDiskFailure = check;
  return { onBoot: check, onStep: check };
}

/** Adds the properties that a failed call violates. They come first, so that no other monitor judges such a call. */
export function withCallProperties<T extends MachineTypes>(properties: readonly Property<T>[]): readonly Property<T>[] {
  const own = [noProcessThrows, everyStepReturns] as unknown as readonly Property<T>[];
  return [...own, ...properties.filter(({ monitor }) => !own.some((one) => one.monitor === monitor))];
}

/** The number of calls of conditions in which each worker looks for changes in place. */
const CONDITION_CHECKS = 2000;

/** Returns a function that gives each process of a system a new {@link GuardedMachine}, and the system its audit. */
export function createGuard<T extends MachineTypes>(
  members: readonly UserProcess<T>[],
): (system: System<T>) => System<T> {
  const subject: Subject<T> = {
    members: new Map(members.map((member) => [member.id, member])),
    processes: new Set(members.map(({ id }) => id)),
    requests: new Set(),
    constants: new WeakSet(),
    reusesEffects: false,
    conditionChecksLeft: CONDITION_CHECKS,
    auditError: null,
  };
  return (system) => {
    if (isInScope()) installTraps();
    const shared = new Shared();
    const processes = system.processes.map(({ id, host, config }) => {
      return { id, host, machine: new GuardedMachine(subject, id, shared), config };
    });
    const audit = () => beginAudit(subject, shared, new Map(processes.map((one) => [one.id, one.machine])));
    const pickWith = (picker: Picker) => {
      shared.picker = picker;
    };
    const shareBoots = (boots: Map<string, unknown>) => {
      shared.boots = boots as Shared["boots"];
    };
    const digestState = (state: unknown) => {
      const chunks = state === shared.chunkedState ? shared.chunks : null;
      shared.chunkedState = undefined;
      return digest(state, "state", chunks);
    };
    const collectOutput = () => {
      shared.printed = [];
      return () => shared.printed!;
    };
    const hooks = { shareBoots, pickWith, collectOutput, digestState, digestMessage, beginAudit: audit };
    return Object.assign(system, { processes, ...hooks });
  };
}

const digestMessage = (message: unknown) => digest(message, "message", null);

/** @throws ContractError that names the field, if JSON cannot hold the value */
function digest(value: unknown, name: string, chunks: Chunks | null): number {
  try {
    return chunks === null ? hashData(value) : hashWithChunks(value, chunks);
  } catch (error) {
    const bigint = pathTo(value, name, (part) => typeof part === "bigint");
    const cycle = bigint === null ? pathTo(value, name, holdsItself) : null;
    const cause = bigint ? `${bigint} is a BigInt` : cycle ? `${cycle} refers to itself` : String(error);
    throw contractError(`${cause}, but traces need a ${name} that JSON.stringify accepts`, null);
  }
}

function holdsItself(part: unknown): boolean {
  return isReference(part) && referrersIn(contentsOf(part, shapeOf(part))).has(part);
}
