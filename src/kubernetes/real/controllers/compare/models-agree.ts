import { CONTROLLERS } from "../../../../../models/controllers/controllers.ts";
import type { ClusterProperty } from "../../../../../properties/cluster/cluster-property.ts";
import { CONTROLLER_NAMES } from "../../../../../properties/cluster/components.ts";
import { GARBAGE_COLLECTOR } from "../../../../../properties/workloads/lifecycle/owners.ts";
import { remark } from "../../../../engine/checkers/remarks.ts";
import { isReal, type RealManagerState } from "../manager.ts";
import { Shadow } from "./shadow.ts";

export const modelsAgree: ClusterProperty = {
  id: "real/models-agree",
  kind: "always",
  components: CONTROLLER_NAMES,
  required: true,
  summary: "Given the same caches and answers, a controller's model makes the writes that the real controller makes.",
  source: "the models claim to follow Kubernetes' controllers",
  monitor(context) {
    /** By the identity of a leader, and then by controller. */
    const leaders = new Map<string, ReadonlyMap<string, Shadow>>();
    let hasSkipped = false;
    const kept = new Set<string>();
    return {
      concerns: { changes: ["slots", "informers"], messages: [], notes: [] },
      onStep({ id }, _before, after, input) {
        if (after.kind !== "controllerManager" || after.phase !== "leading") return;
        const { election, api, seen = [], reported = [] } = after as RealManagerState;
        const shadows = leaders.getOrInsertComputed(election.identity, () => shadowsOf(after));
        for (const shadow of shadows.values()) shadow.see(input, api.informers, seen);
        for (const event of reported) {
          if (event.kind === "listed") continue;
          if (event.kind === "answered") {
            for (const shadow of shadows.values()) shadow.answered(event.id, event.response);
            continue;
          }
          const { controller, key } = event;
          const shadow = shadows.get(controller);
          if (shadow === undefined) hasSkipped = true;
          else if (event.kind === "syncBegan") shadow.began(key);
          else if (event.kind === "requested") shadow.requested(key, event.id, event.request);
          else {
            const comparison = shadow.ended(key);
            if (comparison.kind === "same") context.reach();
            else if (comparison.kind === "kept") kept.add(comparison.difference.name);
            else if (comparison.kind === "different") {
              const message = `the ${controller} controller of ${id} and its model differ for ${key}: ${comparison.text}`;
              context.violate(message, { differences: comparison.fields });
            } else hasSkipped = true;
          }
        }
      },
      remarks: () => [
        ...[...kept].map((name) => remark("comparison/kept-difference", name)),
        ...(hasSkipped ? [remark("comparison/partial")] : []),
      ],
    };
  },
};

function shadowsOf({ slots }: RealManagerState): ReadonlyMap<string, Shadow> {
  const real = slots.filter((slot) => isReal(slot) && slot.name !== GARBAGE_COLLECTOR);
  return new Map(
    real.map(({ name, config }) => [name, new Shadow(CONTROLLERS.find((one) => one.name === name)!, config)]),
  );
}
