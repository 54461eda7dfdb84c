import type { Micros } from "../../../models/kernel/index.ts";
import type { Node, Pod } from "../../../models/machinery/kinds/index.ts";
import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { isReady, keyOf } from "../../cluster/objects.ts";
import { expectInTime } from "./duties.ts";
import { NODE_LIFECYCLE, nodeHealthOf, readinessOf } from "./node-health.ts";
import { eachTerm } from "./terms.ts";
import type { Views } from "./views.ts";

/** `workloads/lost-nodes-have-no-ready-pods` covers the pods of unknown nodes that are marked too late. */
export const podReadinessFollowsNodes: ClusterProperty = {
  id: "workloads/lifecycle/pod-readiness-follows-nodes",
  kind: "always",
  summary:
    "The pods of a node that reports that it is not ready are marked as not ready; those of healthy nodes never.",
  source: "kubernetes pkg/controller/nodelifecycle/node_lifecycle_controller.go, monitorNodeHealth, processPod",
  monitor: eachTerm((term) => {
    const health = nodeHealthOf(term);
    term.judge(NODE_LIFECYCLE, (request, sync) => {
      if (request.verb !== "update" || request.resource !== "pods") return null;
      const pod = request.object as Pod;
      const { nodeName = "" } = pod.spec;
      if (isReady(pod)) return `writes the status of pod ${keyOf(pod)} on ${nodeName}, and leaves it ready`;
      if (!sync.isFirstRequest || health.mayBe(nodeName, "False", "Unknown")) return null;
      return `marks pod ${keyOf(pod)} as not ready, but its node ${nodeName} is ready`;
    });

    /** By node: what the informers showed when it went from ready to not ready. */
    const failed = new Map<string, Views>();
    const readySince = new Map<string, Micros>();
    term.onSeen<Node>("nodes", (name, before, after) => {
      const [was, is] = [before && readinessOf(before), after && readinessOf(after)];
      if (was === is) return;
      // The controller does not notice a node that is ready only between two of its looks.
      const wasNoticed = was === "True" && term.awakeUs - readySince.get(name)! > 2 * health.periodUs;
      // The controller is rarely idle here: it begins to taint the node in the same step.
      const isUnhindered = term.slot(NODE_LIFECYCLE)?.queue.failures.size === 0;
      if (is === "False" && wasNoticed && isUnhindered) failed.set(name, term.views);
      else failed.delete(name);
      if (is === "True") readySince.set(name, term.awakeUs);
    });
    expectInTime(term, NODE_LIFECYCLE, ["nodes", "pods"], function* () {
      if (failed.size === 0 || health.mayBeFullDisruption()) return;
      for (const pod of term.views.all<Pod>("pods")) {
        const { nodeName = "" } = pod.spec;
        if (!isReady(pod) || failed.get(nodeName)?.get("pods", keyOf(pod)) !== pod) continue;
        const what = `marked pod ${keyOf(pod)} of the failed node ${nodeName} as not ready`;
        yield { what, version: health.changes, withinUs: health.periodUs };
      }
    });
  }),
};
