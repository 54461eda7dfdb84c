import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { decisionsOf, evidenceOf } from "./decisions.ts";
import { naiveScores } from "./naive/score.ts";
import { withDefaultSpread } from "./spread.ts";

export const scoresAreExact: ClusterProperty = {
  id: "scheduler/scores-are-exact",
  kind: "always",
  summary: "A node's score is what the formulas and weights of the plugins make it.",
  source:
    "kubernetes pkg/scheduler/framework/runtime/framework.go, RunScorePlugins; pkg/scheduler/apis/config/v1/default_plugins.go",
  monitor(context) {
    const decisions = decisionsOf(context);
    decisions.listen((decided) => {
      const { known, decision, state, pod } = decided;
      const { scores } = decision;
      if (scores.length === 0) return;
      const byName = new Map(known.cluster.nodes.map((node) => [node.metadata.name, node]));
      const nodes = scores.map(({ node }) => byName.get(node));
      const spread = withDefaultSpread(state, known.cluster.nodes, pod);
      if (spread === null || nodes.includes(undefined)) return;
      const exact = naiveScores(known.cluster, spread, nodes as never);
      const at = scores.findIndex(({ total }, i) => total !== exact[i]);
      if (at < 0) return;
      // NodeResourcesFit ignores the pod-level requests of the new pod. If that gives the pod a worse node,
      // `scheduler/decisions-are-the-naive-ones` reports it (score-ignores-pod-level-requests).
      const { resources: _, ...spec } = spread.spec;
      const without = naiveScores(known.cluster, spread, nodes as never, { ...spread, spec });
      if (scores.every(({ total }, i) => total === without[i])) return;
      const { node, total } = scores[at]!;
      context.violate(`${node} has a score of ${total} for ${decided.name}, instead of ${exact[at]}`, {
        ...evidenceOf(decided),
        scores,
        exact,
      });
    });
    return decisions.with();
  },
};
