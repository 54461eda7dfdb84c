import type { MachineTypes } from "../../models/kernel/index.ts";
import { EVENT, type Timer, type WorldEvent } from "./process.ts";
import type { System } from "./system.ts";

/** A message, a record or an effect as JSON. {@link System.concealed} hides what traces must not show. */
export function toTraceJson<T extends MachineTypes>(system: System<T>, value: unknown): string {
  return JSON.stringify(value, system.concealed);
}

/** An input of a process, in the words of a trace. */
export function describeEvent<T extends MachineTypes>(system: System<T>, event: WorldEvent<T>): string {
  switch (event.kind) {
    case EVENT.deliver:
      return `receive from ${event.from} ${toTraceJson(system, event.payload)}`;
    case EVENT.timer:
      return `timer ${(event.payload as Timer<T>).name}`;
    default:
      return `request ${event.from} ${toTraceJson(system, event.payload)}`;
  }
}
