import type { Taint } from "../../machinery/kinds/index.ts";
import { UNSCHEDULABLE_TAINT } from "../../machinery/well-known.ts";
import type { Plugin } from "../framework/plugin.ts";
import { unresolvable } from "../framework/status.ts";
import { isTolerated } from "../framework/taints.ts";

export const CORDONED: Taint = Object.freeze({ key: UNSCHEDULABLE_TAINT, effect: "NoSchedule" });
const UNSCHEDULABLE = unresolvable("node(s) were unschedulable");

/**
 * The NodeUnschedulable plugin: a cordoned node accepts only pods that tolerate its unschedulable taint
 * (plugins/nodeunschedulable/node_unschedulable.go).
 */
export const nodeUnschedulable: Plugin = {
  name: "NodeUnschedulable",
  canRefuse: ({ snapshot }) => snapshot.isCordoned,
  filter: (_, { pod }, { node }) =>
    node.spec?.unschedulable !== true || isTolerated(CORDONED, pod.pod.spec.tolerations) ? null : UNSCHEDULABLE,
};
