/** Intercepts the calls of a machine, so that another version of that machine can repeat them. */
import type { DiskFormat, Machine, MachineTypes } from "../../../../models/kernel/index.ts";

export type AnyMachine = Machine<MachineTypes>;

/** A call of one of a machine's functions. */
export interface MachineCall {
  readonly name: "boot" | "step" | "write" | "pieces" | "file";
  readonly given: readonly unknown[];
}

type Callable = Readonly<Record<string, (...given: readonly unknown[]) => unknown>>;

export function makeCall(machine: AnyMachine, { name, given }: MachineCall): unknown {
  const owner = name === "boot" || name === "step" ? machine : machine.disk;
  return (owner as unknown as Callable)[name]!(...given);
}

/** Returns a machine whose calls go to `intercept`. It keeps its class and its other members, which properties may read. */
export function intercepted(machine: AnyMachine, intercept: (call: MachineCall) => unknown): AnyMachine {
  const forward =
    (name: MachineCall["name"]) =>
    (...given: readonly unknown[]) =>
      intercept({ name, given }) as never;
  const { empty, syncsAtBoot = false, file } = machine.disk;
  const disk: DiskFormat<MachineTypes> = {
    empty,
    syncsAtBoot,
    write: forward("write"),
    pieces: forward("pieces"),
    ...(file !== undefined && { file: forward("file") }),
  };
  const own = { boot: forward("boot"), step: forward("step"), disk };
  if (Object.getPrototypeOf(machine) === Object.prototype) return { ...machine, ...own };
  return new Proxy(machine, {
    get(target, key) {
      const member: unknown = Reflect.get(Object.hasOwn(own, key) ? own : target, key);
      // The methods of a class may use its private fields, which a proxy lacks.
      return typeof member === "function" && !Object.hasOwn(own, key) ? member.bind(target) : member;
    },
  });
}
