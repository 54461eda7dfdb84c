import { isConditionTrue } from "../../../../models/machinery/conditions.ts";
import type { Node } from "../../../../models/machinery/kinds/index.ts";
import { CONTROL_PLANE_LABEL, MASTER_LABEL, ZONE_LABEL } from "../../../../models/machinery/well-known.ts";

const MASTER_LABELS = [CONTROL_PLANE_LABEL, MASTER_LABEL];
const CONTROL_PLANE = ["member", "apiServer", "controllerManager", "scheduler"];

export function isNodeReady({ status }: Node): boolean {
  return isConditionTrue(status?.conditions, "Ready");
}

/** Returns a node's zone, or an empty string if it has none. */
export function zoneOf({ metadata }: Node): string {
  return metadata.labels?.[ZONE_LABEL] ?? "";
}

export function isMaster({ metadata: { labels = {} } }: Node): boolean {
  return MASTER_LABELS.some((label) => label in labels);
}

/** Whether a process belongs to the control plane, which includes the store. */
export function isControlPlane({ config }: { readonly config: { readonly kind: string } }): boolean {
  return CONTROL_PLANE.includes(config.kind);
}
