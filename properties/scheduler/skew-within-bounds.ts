import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { checkDecisions, type Decided } from "./decisions.ts";
import { hardConstraintsOf, includes } from "./naive/filter.ts";
import { skewWith } from "./spread.ts";

export const skewWithinBounds: ClusterProperty = {
  id: "scheduler/skew-within-bounds",
  kind: "always",
  components: ["scheduler", "first-decisions"],
  summary: "When a pod gets its node, no domain is ahead of the emptiest one by more than maxSkew.",
  source:
    "kubernetes concepts, Pod Topology Spread Constraints: maxSkew; pkg/scheduler/framework/plugins/podtopologyspread/filtering.go",
  monitor: (context) => checkDecisions(context, wrongSkew),
};

function wrongSkew({ pod, node, name, known }: Decided): string | null {
  const hard = hardConstraintsOf(pod);
  if (hard.length === 0 || node === undefined) return null;
  const { pods, nodes } = known.cluster;
  const withAllKeys = nodes.filter(({ metadata }) =>
    hard.every(({ topologyKey }) => metadata.labels?.[topologyKey] !== undefined),
  );
  for (const constraint of hard) {
    const { topologyKey, maxSkew, matchLabelKeys } = constraint;
    // The filters judge constraints with matchLabelKeys.
    if ((matchLabelKeys ?? []).length > 0) continue;
    const counted = withAllKeys.filter((one) => includes(pod, constraint, one));
    const skew = skewWith(pods, counted, pod, node, constraint);
    if (skew <= maxSkew) continue;
    return `${name} on ${node.metadata.name} makes a skew of ${skew} over ${topologyKey}, where ${maxSkew} is allowed`;
  }
  return null;
}
