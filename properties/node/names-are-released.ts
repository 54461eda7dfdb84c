import type { ClusterProperty } from "../cluster/cluster-property.ts";

/**
 * Checks that a runtime reserves a container's name only while its creation is in progress. If the name stayed
 * reserved, the container could never be created.
 */
export const namesAreReleased: ClusterProperty = {
  id: "node/names-are-released",
  kind: "always",
  components: ["kubelet"],
  summary: "A runtime reserves the name of a container for exactly as long as its creation is in progress.",
  source: "containerd internal/cri/server/container_create.go; containerd#4604",
  monitor: (context) => ({
    concerns: { changes: ["containers"], received: ["criCancel", "criConnect"], messages: [], notes: [] },
    onStep({ id }, _before, after) {
      if (after.kind !== "runtime") return;
      const creations = after.operations.filter(({ request }) => request.kind === "createContainer").length;
      if (after.reserved.length !== creations)
        context.violate(`${id} has reserved the names [${after.reserved.join(", ")}] for ${creations} creations`);
    },
  }),
};
