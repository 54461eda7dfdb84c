import { unreachable } from "../../../models/kernel/index.ts";
import type { ClusterFaults } from "../cluster/driver/faults.ts";

/** A fault that the user can switch on and off in the page. */
export type Incident =
  | { readonly kind: "power"; readonly host: string }
  | { readonly kind: "network"; readonly host: string }
  | { readonly kind: "link"; readonly host: string; readonly other: string }
  | { readonly kind: "process"; readonly process: string };

/** Returns the cluster fault that implements an incident, and the feed texts for its beginning and its end. */
export function describeIncident(incident: Incident) {
  const fault = <Kind extends keyof ClusterFaults>(
    kind: Kind,
    fields: ClusterFaults[Kind],
    who: string,
    ...[begins, ends]: string[]
  ) => ({ kind, fields, begins: `${who} ${begins}`, ends: `${who} ${ends}` });
  switch (incident.kind) {
    case "power":
      return fault("nodeLost", { node: incident.host }, incident.host, "has no power", "has power again");
    case "network":
      return fault("nodeCutOff", { node: incident.host }, incident.host, "is cut off", "is connected again");
    case "link": {
      const { host, other } = incident;
      const sides = { between: [host], and: [other] };
      return fault("cut", sides, `${host} and ${other}`, "do not hear each other", "hear each other again");
    }
    case "process":
      return fault("processDown", { process: incident.process }, incident.process, "does not run", "starts again");
    default:
      return unreachable(incident);
  }
}

/** Describes an active incident. */
export function incidentText(incident: Incident): string {
  return describeIncident(incident).begins;
}
