/** Says which kinds of property a suite has. The searches divide their work accordingly. */
import type { MachineTypes } from "../../../models/kernel/index.ts";
import type { Property } from "./property.ts";

export type PropertyKinds = "safety" | "liveness" | "both";

/** A suite without properties of its own counts as one of safety, because its processes may still throw. */
export function kindsOf(properties: readonly Property<MachineTypes>[]): PropertyKinds {
  if (!properties.some(needsHeal)) return "safety";
  return properties.some(({ kind, isImplicit }) => kind === "always" && isImplicit !== true) ? "both" : "liveness";
}

/** Whether a property may be judged only after a heal. A monitor that does not say what it reads may have a final check. */
function needsHeal({ kind, dependsOn }: Property<MachineTypes>): boolean {
  return kind === "eventually" || dependsOn === undefined;
}

/** Whether a list has a liveness property with this id. */
export function isLiveness(properties: readonly Property<MachineTypes>[], property: string | undefined): boolean {
  return properties.some(({ id, kind }) => id === property && kind === "eventually");
}
