import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { isMarked, type Marked, markedIn } from "./ranges.ts";

const SIGHTINGS = 3;

/**
 * Checks that a repair loop does not free an address or port too early. An address is allocated before its service is
 * written, so an address that no service has may belong to one that is still being created.
 */
export const repairsWaitForServices: ClusterProperty = {
  id: "network/repairs-wait-for-services",
  kind: "always",
  components: "cluster",
  summary: "A repair loop frees an address or a port only after it has read it as taken three times.",
  source: "kubernetes pkg/registry/core/service/ipallocator/controller/repair.go, numRepairsBeforeLeakCleanup",
  monitor(context) {
    /**
     * The allocation bitmaps that each repair loop has read since its server started, by the server's incarnation and
     * the range.
     */
    const reads = new Map<string, Marked[]>();
    return {
      concerns: { changes: [], received: ["answer"], messages: [], notes: [] },
      onStep({ id, incarnation }, before, after) {
        if (after.kind !== "apiServer" || before.kind !== "apiServer" || before.repairs === after.repairs) return;
        for (const [i, { name, stage }] of after.repairs.entries()) {
          if (stage === before.repairs[i]?.stage) continue;
          const earlier = reads.getOrInsert(`${id} ${incarnation} ${name}`, []);
          if (stage.kind === "listing" && stage.object !== null) earlier.push(markedIn(JSON.stringify(stage.object)));
          if (stage.kind !== "writing") continue;
          for (const { item } of stage.problems.filter(({ reason }) => reason === "Leaked")) {
            const times = earlier.filter((range) => isMarked(range, item)).length;
            if (times < SIGHTINGS)
              context.violate(`${id} frees ${item} after ${times} of ${SIGHTINGS} reads that had it as taken`);
          }
        }
      },
    };
  },
};
