import type { ClusterProperty } from "../../../properties/cluster/cluster-property.ts";
import { COMPONENT_NAMES } from "../../../properties/cluster/components.ts";
import type { GuestState } from "./bridge/guest.ts";

export const componentsDoNotCrash: ClusterProperty = {
  id: "real/components-do-not-crash",
  kind: "always",
  components: COMPONENT_NAMES,
  summary: "No real component panics, exits, or runs a loop that does not end.",
  source: "a panic in one controller ends kube-controller-manager, with all its other controllers",
  monitor: (context) => ({
    concerns: { changes: ["slots", "scheduling"], messages: [], notes: [] },
    onStep({ id }, _before, after) {
      const output = (after as GuestState).crash?.split("\n");
      if (output !== undefined) context.violate(`${id} has crashed: ${output[0]}`, { output });
    },
  }),
};
