/** Finds the options of a simulation that may be meant, but that are more often a slip which empties its runs. */
import type { MachineTypes } from "../../models/kernel/index.ts";
import type { Simulation } from "./simulate.ts";

/** A shorter fault phase has probably been given in seconds. */
const CHAOS_MS_MIN = 100;

/** Returns the parts that a simulation does without, for the extent of its verdict. */
export function partsLeftOutOf(options: object): readonly string[] {
  const { machine, request, properties, raft, chaosMs = CHAOS_MS_MIN } = options as Partial<Simulation<MachineTypes>>;
  const hasNoCheck =
    machine !== undefined && raft === undefined && properties!.flat().every(({ kind }) => kind === "sometimes");
  return [
    ...(takesRequests(String(machine?.step)) && request === undefined ? ["requests"] : []),
    ...(hasNoCheck ? ["properties of its own"] : []),
    ...(chaosMs < CHAOS_MS_MIN ? [`faults after the first ${chaosMs} ms`] : []),
  ];
}

/** Whether the source of a `step` handles requests of clients. A message between peers may have the kind `request` too. */
function takesRequests(step: string): boolean {
  const input = /,\s*(\w+)[^,()]*\)/.exec(step)?.[1];
  const test = `\\b${input}\\.kind(?: ?[=!]==? ?|\\)\\s*\\{(?:(?!switch)[^])*case ?)["']request["']`;
  return step.includes(".reply(") || new RegExp(test).test(step);
}
