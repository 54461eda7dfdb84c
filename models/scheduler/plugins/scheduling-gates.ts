import type { Plugin } from "../framework/plugin.ts";
import { unresolvable } from "../framework/status.ts";

/**
 * The SchedulingGates plugin: a pod is kept out of the active queue while it has scheduling gates
 * (plugins/schedulinggates/scheduling_gates.go).
 */
export const schedulingGates: Plugin = {
  name: "SchedulingGates",
  preEnqueue: ({ pod }) => {
    const gates = pod.spec.schedulingGates ?? [];
    if (gates.length === 0) return null;
    return unresolvable(`waiting for scheduling gates: [${gates.map(({ name }) => name).join(" ")}]`);
  },
};
