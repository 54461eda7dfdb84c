import type { KubeObject } from "../../../../models/machinery/kinds/index.ts";
import { CONTROL_API_GROUP } from "./group.ts";

const MISSING = { "no-controllers": "controller-manager-1", "no-scheduler": "scheduler-1" };

/** Faults that leave little more than the API of a cluster, as envtest has it. Without one of them, its part is there again. */
export function bareFaults(): readonly KubeObject[] {
  return Object.entries(MISSING).map(([name, target]) => {
    const spec = { simulated: { kind: "kill", target, downMs: 0 } };
    return { apiVersion: `${CONTROL_API_GROUP}/v1`, kind: "Fault", metadata: { name }, spec };
  });
}
