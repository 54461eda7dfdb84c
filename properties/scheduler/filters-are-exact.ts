import type { Node, Pod } from "../../models/machinery/kinds/index.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { checkDecisions, type Decided, NODES_MAX } from "./decisions.ts";
import { fitsOn, type Known, naiveRefusals, nominatedBefore } from "./feasible.ts";
import { claimKeys } from "./naive/storage.ts";
import { FILTER_PLUGINS, isRefusedBy } from "./refusals.ts";

/**
 * Checks the result of the filters for every node, and not only for the chosen one. A wrong filter result seldom
 * changes the decision, because another node may score higher, or a later filter may refuse the node too. The plugins
 * that a rejected pod names matter too, because it is only retried for their events.
 */
export const filtersAreExact: ClusterProperty = {
  id: "scheduler/filters-are-exact",
  kind: "always",
  components: ["scheduler", "first-decisions"],
  summary: "Exactly the nodes that pass all filters are scored, and a rejected pod names the plugins that refused it.",
  source:
    "kubernetes pkg/scheduler/schedule_one.go, findNodesThatFitPod; pkg/scheduler/framework/types.go, Diagnosis.UnschedulablePlugins",
  monitor: (context) =>
    checkDecisions(context, (decided) => {
      if (decided.known.cluster.nodes.length > NODES_MAX || decided.isError) return null;
      const wrong = decided.decision.node === "" ? wrongPlugins(decided) : wrongCandidates(decided);
      return wrong && `${decided.name} ${wrong}`;
    }),
};

function wrongCandidates({ known, pod, decision: { scores } }: Decided): string | null {
  if (scores.length === 0) return null;
  for (const node of known.cluster.nodes) {
    const { name } = node.metadata;
    const isScored = scores.some((score) => score.node === name);
    if (isScored === fitsOn(known, pod, node)) continue;
    return isScored
      ? `may get ${name}, although it must not: ${naiveRefusals(known, pod, node).join(", ")}`
      : `may not get ${name}, although that node passes every filter`;
  }
  return null;
}

function wrongPlugins({ known, pod, decision: { unschedulablePlugins: named } }: Decided): string | null {
  const refusing = new Set(namesNodes(pod) ? ["NodeAffinity"] : []);
  for (const node of known.cluster.nodes) {
    const plugins = firstToRefuse(known, pod, node);
    if (plugins.length > 0 && !plugins.some((plugin) => named.includes(plugin)))
      return `waits for ${named.join(" and ") || "no plugin"}, but not for ${plugins.join(" or ")}, which is the first to refuse ${node.metadata.name}`;
    for (const plugin of plugins) refusing.add(plugin);
  }
  const idle = named.find((plugin) => !refusing.has(plugin));
  return idle === undefined ? null : `waits for ${idle}, which is not the first to refuse any node`;
}

/**
 * Returns the plugin that refuses the node first. Returns all plugins that refuse it if the usual order does not apply:
 * PreFilters check claims and node names before any filter, and a node with nominated pods is filtered twice.
 */
function firstToRefuse(known: Known, pod: Pod, node: Node): readonly string[] {
  const nominated = nominatedBefore(known, pod, node);
  const refusesAlone = (plugin: string) => isRefusedBy(plugin, known, pod, node);
  if (nominated.length === 0 && claimKeys(pod).length === 0 && !namesNodes(pod)) {
    const first = FILTER_PLUGINS.find(refusesAlone);
    return first === undefined ? [] : [first];
  }
  const beside = { ...known, cluster: { ...known.cluster, pods: [...known.cluster.pods, ...nominated] } };
  return FILTER_PLUGINS.filter(
    (plugin) => refusesAlone(plugin) || (nominated.length > 0 && isRefusedBy(plugin, beside, pod, node)),
  );
}

export function namesNodes({ spec }: Pod): boolean {
  const terms = spec.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms ?? [];
  return terms.some(({ matchFields }) => matchFields !== undefined);
}
