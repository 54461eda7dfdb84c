import { unreachable } from "../../../models/kernel/index.ts";
import type { Fault } from "../../simulator/faults.ts";

/** Something that people break, and repair when they want to. */
export type Incident =
  /** The power of a host fails. */
  | { readonly kind: "power"; readonly host: string }
  /** A host is cut off from all others. */
  | { readonly kind: "network"; readonly host: string }
  /** Two hosts do not hear each other. */
  | { readonly kind: "link"; readonly host: string; readonly other: string }
  /** A process does not run. */
  | { readonly kind: "process"; readonly process: string };

/** The fault of a scenario that an incident is. */
export function incidentToFault(incident: Incident, atMs: number, durationMs: number): Fault {
  switch (incident.kind) {
    case "power":
      return { kind: "crash", atMs, target: incident.host, downMs: durationMs, torn: false };
    case "network":
      return { kind: "partition", atMs, durationMs, side: [incident.host], direction: "both" };
    case "link":
      return { kind: "partial", atMs, durationMs, groups: [[incident.host], [incident.other]] };
    case "process":
      return { kind: "kill", atMs, target: incident.process, downMs: durationMs };
    default:
      return unreachable(incident);
  }
}

/** What comes after an incident. */
export function repairText(incident: Incident): string {
  switch (incident.kind) {
    case "power":
      return `${incident.host} has power again`;
    case "network":
      return `${incident.host} is connected again`;
    case "link":
      return `${incident.host} and ${incident.other} hear each other again`;
    case "process":
      return `${incident.process} starts again`;
    default:
      return unreachable(incident);
  }
}

/** What is the case while an incident lasts. */
export function incidentText(incident: Incident): string {
  switch (incident.kind) {
    case "power":
      return `${incident.host} has no power`;
    case "network":
      return `${incident.host} is cut off`;
    case "link":
      return `${incident.host} and ${incident.other} do not hear each other`;
    case "process":
      return `${incident.process} does not run`;
    default:
      return unreachable(incident);
  }
}
